package org.bellwether.etcd.rpc;

import io.netty.util.AsciiString;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the method of a request by its path.
public final class RpcRoutes {
    private final Map<AsciiString, RpcMethod> byGrpcPath = new HashMap<>();
    private final Map<String, RpcMethod> byJsonPath = new HashMap<>();
    private final Map<String, Supplier<Page>> pages = new HashMap<>();

    /// The response to a `GET`.
    public record Page(boolean isWell, String json) {}

    /// @param grpcPath  such as `etcdserverpb.KV/Range`
    /// @param jsonPaths below `/v3/`, such as `kv/range`
    public RpcRoutes add(String grpcPath, RpcMethod method, String... jsonPaths) {
        byGrpcPath.put(AsciiString.of("/" + grpcPath), method);
        for (var path : jsonPaths) {
            byJsonPath.put("/v3/" + path, method);
            byJsonPath.put("/v3beta/" + path, method);
        }
        return this;
    }

    /// Adds a page that needs no login.
    public RpcRoutes addPage(String path, Supplier<Page> page) {
        pages.put(path, page);
        return this;
    }

    @Nullable
    RpcMethod ofGrpc(CharSequence path) {
        return byGrpcPath.get(AsciiString.of(path));
    }

    @Nullable
    RpcMethod ofJson(String path) {
        return byJsonPath.get(path);
    }

    @Nullable
    Page page(String path) {
        var page = pages.get(path);
        return page == null ? null : page.get();
    }
}
