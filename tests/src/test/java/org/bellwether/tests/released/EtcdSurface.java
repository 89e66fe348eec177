package org.bellwether.tests.released;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.bellwether.etcd.EtcdPort;
import org.bellwether.etcd.keys.SharedEvents;
import org.bellwether.etcd.proto.PutRequest;
import org.bellwether.etcd.rpc.RpcMethod;
import org.bellwether.etcd.rpc.RpcRoutes;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.tests.harness.SampleStore;

/// The gRPC methods and JSON paths that the etcd port implements, and the fields of its messages.
final class EtcdSurface {
    private EtcdSurface() {}

    static SortedSet<String> lines() throws Exception {
        var lines = new TreeSet<String>();
        var routes = routes();
        table(routes, "byGrpcPath")
                .forEach((path, method) -> add("grpc " + path, (RpcMethod) method, lines));
        table(routes, "byJsonPath")
                .forEach((path, method) -> add("POST " + path, (RpcMethod) method, lines));
        table(routes, "pages").keySet().forEach(path -> lines.add("GET " + path));
        for (var name : PackageClasses.beside(PutRequest.class).keySet()) {
            var type = Class.forName(PutRequest.class.getPackageName() + "." + name);
            if (Message.class.isAssignableFrom(type))
                add((Descriptors.Descriptor) type.getMethod("getDescriptor").invoke(null), lines);
        }
        return lines;
    }

    /// The port has no request that lists its methods, so this reads its private tables.
    private static Object routes() throws ReflectiveOperationException {
        var addServices = EtcdPort.class.getDeclaredMethod("addServices", RpcRoutes.class,
                EtcdNode.class, SharedEvents.class);
        addServices.setAccessible(true);
        var routes = new RpcRoutes();
        addServices.invoke(null, routes, new EtcdNode(new SampleStore(),
                ClusterSecurity.alwaysOpen(ImmediateEventExecutor.INSTANCE)), null);
        return routes;
    }

    private static Map<?, ?> table(Object routes, String name) throws ReflectiveOperationException {
        var field = RpcRoutes.class.getDeclaredField(name);
        field.setAccessible(true);
        return (Map<?, ?>) field.get(routes);
    }

    private static void add(String route, RpcMethod method, Set<String> lines) {
        // All unimplemented methods share one lambda.
        if (RpcMethod.unimplemented("").receivers().getClass().isInstance(method.receivers()))
            return;
        lines.add(route + " " + method.shape());
    }

    private static void add(Descriptors.Descriptor message, Set<String> lines) {
        for (var field : message.getFields()) {
            var name = field.getFullName().replace("bellwether.etcd.", "");
            lines.add(name + " " + field.getNumber() + (field.isRepeated() ? " repeated " : " ")
                    + field.getType());
            if (field.getType() != Descriptors.FieldDescriptor.Type.ENUM) continue;
            for (var value : field.getEnumType().getValues())
                lines.add(name + " = " + value.getName() + " " + value.getNumber());
        }
    }
}
