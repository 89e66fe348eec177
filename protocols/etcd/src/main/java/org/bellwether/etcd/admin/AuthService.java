package org.bellwether.etcd.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.bellwether.api.Outcome;
import org.bellwether.etcd.proto.AuthStatusResponse;
import org.bellwether.etcd.proto.AuthenticateResponse;
import org.bellwether.etcd.proto.NoFields;
import org.bellwether.etcd.proto.UserListResponse;
import org.bellwether.etcd.proto.UserRequest;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.rpc.RpcMethod;
import org.bellwether.etcd.rpc.RpcRoutes;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;
import org.bellwether.frontend.connections.RequestStatistics;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.frontend.security.PasswordHash;
import org.bellwether.frontend.security.Secrets;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.security.SettingsChange;
import org.bellwether.frontend.security.User;
import org.jspecify.annotations.Nullable;

/// The calls of etcd's service Auth about logins and users. They are the users of all ports.
public final class AuthService {
    static final String NAME = "etcdserverpb.Auth/";

    private final EtcdNode node;

    public AuthService(EtcdNode node) {
        this.node = node;
    }

    public void addTo(RpcRoutes routes) {
        var user = UserRequest.getDefaultInstance();
        var none = NoFields.getDefaultInstance();
        routes.add(NAME + "Authenticate", method(user, this::logIn).withoutLogin(),
                "auth/authenticate");
        routes.add(NAME + "AuthStatus",
                method(none, (rpc, _) -> rpc.answer(status())).withoutLogin(),
                "auth/status");
        routes.add(NAME + "AuthEnable", method(none, (rpc, _) -> requireLogins(rpc, true)),
                "auth/enable");
        routes.add(NAME + "AuthDisable", method(none, (rpc, _) -> requireLogins(rpc, false)),
                "auth/disable");
        routes.add(NAME + "UserAdd", method(user, this::add), "auth/user/add");
        routes.add(NAME + "UserChangePassword", method(user, this::changePassword),
                "auth/user/changepw");
        routes.add(NAME + "UserDelete", method(user, this::delete), "auth/user/delete");
        routes.add(NAME + "UserList",
                method(none, (rpc, _) -> rpc.answer(UserListResponse.newBuilder()
                        .setHeader(node.header()).addAllUsers(userNames(rpc)).build())),
                "auth/user/list");
        new RoleService(node, this).addTo(routes);
    }

    static <M extends Message> RpcMethod method(M request, BiConsumer<Rpc, M> handler) {
        return RpcMethod.unary(RequestStatistics.Operation.OTHER, request, handler);
    }

    private void logIn(Rpc rpc, UserRequest request) {
        var security = node.security();
        if (security.settings() == null) throw RpcError.Known.AUTH_NOT_ENABLED.error();
        security.logIn(request.getName(), request.getPassword().getBytes(UTF_8),
                rpc.clientAddress(),
                rpc.<ClusterSecurity.Answer>guarded(answer -> {
                    switch (answer) {
                        case ClusterSecurity.Answer.Welcome(var login) ->
                            rpc.answer(AuthenticateResponse.newBuilder().setHeader(node.header())
                                    .setToken(security.tokenOf(login, node.store().clusterMillis(),
                                            true))
                                    .build());
                        case ClusterSecurity.Answer.Wrong _ ->
                            throw RpcError.Known.WRONG_PASSWORD.error();
                        case ClusterSecurity.Answer.Busy _ ->
                            throw RpcError.Known.TOO_MANY_REQUESTS.error();
                    }
                }));
    }

    private AuthStatusResponse status() {
        return AuthStatusResponse.newBuilder().setHeader(node.header())
                .setEnabled(node.security().requiresLogin())
                .setAuthRevision(node.store().security().version() + 1).build();
    }

    /// Logins need TLS, which this call cannot set up.
    private void requireLogins(Rpc rpc, boolean wanted) {
        EtcdNode.requireAdmin(rpc);
        if (node.security().requiresLogin() != wanted) {
            throw RpcError.Code.FAILED_PRECONDITION.error(wanted
                    ? "`bell secure` enables authentication, together with TLS"
                    : "a secure cluster stays secure");
        }
        rpc.answer(node.headerOnly());
    }

    List<String> userNames(Rpc rpc) {
        EtcdNode.requireAdmin(rpc);
        var settings = node.security().settings();
        return settings == null ? List.of() : settings.users().stream().map(User::name).toList();
    }

    private void add(Rpc rpc, UserRequest request) {
        Consumer<List<PasswordHash>> add = passwords -> change(rpc, settings -> {
            if (settings.user(request.getName()) != null) throw RpcError.Known.USER_EXISTS.error();
            return settings.withUser(new User(request.getName(), true, passwords, List.of()));
        });
        if (request.getOptions().getNoPassword())
            add.accept(List.of());
        else
            hashPassword(rpc, request, add);
    }

    private void changePassword(Rpc rpc, UserRequest request) {
        hashPassword(rpc, request,
                passwords -> changeUser(rpc, request.getName(),
                        user -> user.withPasswords(passwords)));
    }

    private void hashPassword(Rpc rpc, UserRequest request, Consumer<List<PasswordHash>> done) {
        EtcdNode.requireAdmin(rpc);
        try {
            Secrets.requireFit(request.getPassword());
        } catch (IllegalArgumentException unfit) {
            throw RpcError.Code.INVALID_ARGUMENT.error(String.valueOf(unfit.getMessage()));
        }
        if (!node.security().hash(request.getName(),
                PasswordHash.digest(request.getPassword().getBytes(UTF_8)),
                rpc.<PasswordHash>guarded(hash -> done.accept(List.of(hash)))))
            throw RpcError.Known.TOO_MANY_REQUESTS.error();
    }

    private void delete(Rpc rpc, UserRequest request) {
        change(rpc, settings -> settings.without(userIn(settings, request.getName()).name()));
    }

    static User userIn(@Nullable SecuritySettings settings, String name) {
        var user = settings == null ? null : settings.user(name);
        if (user == null) throw RpcError.Known.USER_NOT_FOUND.error();
        return user;
    }

    void changeUser(Rpc rpc, String name, UnaryOperator<User> change) {
        change(rpc, settings -> settings.withUser(change.apply(userIn(settings, name))));
    }

    /// @param change may throw an [RpcError]
    private void change(Rpc rpc, UnaryOperator<SecuritySettings> change) {
        EtcdNode.requireAdmin(rpc);
        SettingsChange.make(rpc.store(), EtcdNode.TIMEOUT, settings -> {
            try {
                return change.apply(settings);
            } catch (RpcError refused) {
                rpc.fail(refused);
                return settings;
            }
        }, rpc.<Outcome>guarded(outcome -> {
            EtcdTerms.applied(outcome);
            rpc.answer(node.headerOnly());
        }));
    }
}
