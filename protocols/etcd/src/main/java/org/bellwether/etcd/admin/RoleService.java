package org.bellwether.etcd.admin;

import static org.bellwether.etcd.proto.Permission.Kind.READ;
import static org.bellwether.etcd.proto.Permission.Kind.READWRITE;
import static org.bellwether.etcd.proto.Permission.Kind.WRITE;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.etcd.proto.GrantPermissionRequest;
import org.bellwether.etcd.proto.GrantRoleRequest;
import org.bellwether.etcd.proto.NoFields;
import org.bellwether.etcd.proto.RevokeRoleRequest;
import org.bellwether.etcd.proto.RoleListResponse;
import org.bellwether.etcd.proto.RoleRequest;
import org.bellwether.etcd.proto.RoleResponse;
import org.bellwether.etcd.proto.UserRequest;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.rpc.RpcRoutes;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.Rule;
import org.bellwether.frontend.security.User;

/// The calls of etcd's service Auth about roles. The cluster gives permissions to users, and has no
/// roles. So each user has a role of the same name, which shows its permissions; administrators
/// have the role `root` too.
record RoleService(EtcdNode node, AuthService users) {
    private static final String ROOT = "root";

    void addTo(RpcRoutes routes) {
        var name = AuthService.NAME;
        var role = RoleRequest.getDefaultInstance();
        var user = UserRequest.getDefaultInstance();
        routes.add(name + "UserGet", AuthService.method(user, this::listOfUser), "auth/user/get");
        routes.add(name + "UserGrantRole", AuthService.method(GrantRoleRequest.getDefaultInstance(),
                (rpc, request) -> assign(rpc, request.getUser(), request.getRole(), true)),
                "auth/user/grant");
        routes.add(name + "UserRevokeRole",
                AuthService.method(RevokeRoleRequest.getDefaultInstance(),
                        (rpc, request) -> assign(rpc, request.getName(), request.getRole(), false)),
                "auth/user/revoke");
        routes.add(name + "RoleAdd", AuthService.method(user, this::add), "auth/role/add");
        routes.add(name + "RoleDelete", AuthService.method(role,
                (rpc, request) -> assign(rpc, request.getRole(), request.getRole(), false)),
                "auth/role/delete");
        routes.add(name + "RoleGet", AuthService.method(role, this::describe), "auth/role/get");
        routes.add(name + "RoleList",
                AuthService.method(NoFields.getDefaultInstance(), (rpc, _) -> list(rpc)),
                "auth/role/list");
        routes.add(name + "RoleGrantPermission",
                AuthService.method(GrantPermissionRequest.getDefaultInstance(), this::grant),
                "auth/role/grant");
        routes.add(name + "RoleRevokePermission", AuthService.method(role, this::revoke),
                "auth/role/revoke");
    }

    private static RpcError otherRole() {
        return RpcError.Code.FAILED_PRECONDITION.error("each user has one role, of the same name:"
                + " add the user first, and grant permissions to that role");
    }

    private void add(Rpc rpc, UserRequest request) {
        if (!users.userNames(rpc).contains(request.getName()) && !request.getName().equals(ROOT))
            throw otherRole();
        rpc.answer(node.headerOnly());
    }

    private void assign(Rpc rpc, String name, String role, boolean grants) {
        if (!role.equals(ROOT) && !role.equals(name)) throw otherRole();
        users.changeUser(rpc, name, user -> {
            if (role.equals(ROOT))
                return withRules(user, Rule.ADMIN::equals,
                        grants ? List.of(Rule.ADMIN) : List.of());
            return grants
                    ? user
                    : withRules(user, rule -> rule.permission().isAboutKeys(), List.of());
        });
    }

    private static User withRules(User user, Predicate<Rule> removed, List<Rule> added) {
        if (user.acl() != null) {
            throw RpcError.Code.FAILED_PRECONDITION
                    .error("this user has Redis ACL rules; change them with ACL SETUSER");
        }
        return user.withRules(
                Stream.concat(user.rules().stream().filter(removed.negate()), added.stream())
                        .toList());
    }

    private void grant(Rpc rpc, GrantPermissionRequest request) {
        var granted = request.getPerm();
        var prefix = prefixOf(granted.getKey(), granted.getRangeEnd());
        var permissions = switch (granted.getPermType()) {
            case READ -> List.of(Permission.READ);
            case WRITE -> List.of(Permission.WRITE);
            case READWRITE -> List.of(Permission.READ, Permission.WRITE);
            case UNRECOGNIZED -> throw RpcError.Code.INVALID_ARGUMENT.error("unknown permission");
        };
        users.changeUser(rpc, request.getName(), user -> withRules(user, rulesFor(prefix),
                permissions.stream().map(permission -> new Rule(permission, prefix)).toList()));
    }

    private void revoke(Rpc rpc, RoleRequest request) {
        var revoked = rulesFor(prefixOf(request.getKey(), request.getRangeEnd()));
        users.changeUser(rpc, request.getRole(), user -> {
            if (user.rules().stream().noneMatch(revoked))
                throw RpcError.Known.PERMISSION_NOT_GRANTED.error();
            return withRules(user, revoked, List.of());
        });
    }

    private static Predicate<Rule> rulesFor(Bytes prefix) {
        return rule -> rule.permission().isAboutKeys() && rule.prefix().equals(prefix);
    }

    private static Bytes prefixOf(ByteString key, ByteString end) {
        var range = EtcdTerms.rangeOf(key.isEmpty() ? EtcdTerms.NO_END : key, end);
        if (range.equals(KeyRange.withPrefix(range.from()))) return range.from();
        throw RpcError.Code.INVALID_ARGUMENT
                .error("a permission is for all keys with a prefix, as with `--prefix`");
    }

    /// Each user may see itself.
    private User visibleUser(Rpc rpc, String name) {
        if (!name.equals(rpc.store().login().user())) EtcdNode.requireAdmin(rpc);
        return AuthService.userIn(node.security().settings(), name);
    }

    private void listOfUser(Rpc rpc, UserRequest request) {
        var user = visibleUser(rpc, request.getName());
        answerRoles(rpc, user.isAdmin() ? Stream.of(user.name(), ROOT) : Stream.of(user.name()));
    }

    private void list(Rpc rpc) {
        answerRoles(rpc, Stream.concat(users.userNames(rpc).stream(), Stream.of(ROOT)));
    }

    private void answerRoles(Rpc rpc, Stream<String> roles) {
        rpc.answer(RoleListResponse.newBuilder().setHeader(node.header())
                .addAllRoles(roles.distinct().sorted().toList()).build());
    }

    private void describe(Rpc rpc, RoleRequest request) {
        var rules = request.getRole().equals(ROOT)
                ? List.of(new Rule(Permission.READ, Bytes.EMPTY),
                        new Rule(Permission.WRITE, Bytes.EMPTY))
                : visibleUser(rpc, request.getRole()).rules();
        var response = RoleResponse.newBuilder().setHeader(node.header());
        rules.stream().filter(rule -> rule.permission().isAboutKeys()).map(Rule::prefix).distinct()
                .sorted()
                .forEach(prefix -> response.addPermBuilder().setPermType(kindOf(prefix, rules))
                        .setKey(prefix.isEmpty() ? EtcdTerms.NO_END : EtcdTerms.stringOf(prefix))
                        .setRangeEnd(EtcdTerms.endOf(KeyRange.withPrefix(prefix))));
        rpc.answer(response.build());
    }

    private static org.bellwether.etcd.proto.Permission.Kind kindOf(Bytes prefix,
            List<Rule> rules) {
        if (!rules.contains(new Rule(Permission.WRITE, prefix))) return READ;
        return rules.contains(new Rule(Permission.READ, prefix))
                ? READWRITE
                : WRITE;
    }
}
