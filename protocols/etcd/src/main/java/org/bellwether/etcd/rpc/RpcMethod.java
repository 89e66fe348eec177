package org.bellwether.etcd.rpc;

import com.google.protobuf.Message;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.bellwether.etcd.proto.NoFields;
import org.bellwether.frontend.connections.RequestStatistics;

/// One call that clients can make.
///
/// @param request   an empty one
/// @param receivers makes the receiver for the requests of one call
public record RpcMethod(Shape shape, RequestStatistics.Operation operation, boolean needsLogin,
        Message request, Function<Rpc, Rpc.Receiver> receivers) {
    /// The number of messages in each direction.
    public enum Shape {
        ONE_TO_ONE, ONE_TO_MANY, MANY_TO_MANY
    }

    /// Returns a method with one request and one response.
    public static <M extends Message> RpcMethod unary(RequestStatistics.Operation operation,
            M request, BiConsumer<Rpc, M> handler) {
        return withOneRequest(Shape.ONE_TO_ONE, operation, request, handler);
    }

    /// Returns a method with one request and any number of responses.
    public static <M extends Message> RpcMethod streaming(M request, BiConsumer<Rpc, M> handler) {
        return withOneRequest(Shape.ONE_TO_MANY, RequestStatistics.Operation.OTHER, request,
                handler);
    }

    @SuppressWarnings("unchecked") // Each request is parsed as one of this type.
    private static <M extends Message> RpcMethod withOneRequest(Shape shape,
            RequestStatistics.Operation operation, M request, BiConsumer<Rpc, M> handler) {
        return new RpcMethod(shape, operation, true, request,
                rpc -> message -> handler.accept(rpc, (M) message));
    }

    /// Returns a method with any number of messages in both directions.
    public static RpcMethod conversation(Message request, Function<Rpc, Rpc.Receiver> receivers) {
        return new RpcMethod(Shape.MANY_TO_MANY, RequestStatistics.Operation.OTHER, true, request,
                receivers);
    }

    /// Returns a method that this server lacks.
    ///
    /// @param advice what to do instead
    public static RpcMethod unimplemented(String advice) {
        return new RpcMethod(Shape.ONE_TO_ONE, RequestStatistics.Operation.OTHER, false,
                NoFields.getDefaultInstance(), _ -> {
                    throw RpcError.Code.UNIMPLEMENTED.error(advice);
                });
    }

    public RpcMethod withoutLogin() {
        return new RpcMethod(shape, operation, false, request, receivers);
    }
}
