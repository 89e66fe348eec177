package org.bellwether.frontend.security;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.bellwether.api.Bytes;
import org.bellwether.api.SecurityRecord;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.jspecify.annotations.Nullable;

/// The security settings of a cluster. Every node has them, and they change together on all nodes.
///
/// @param required    whether nodes and clients must use TLS, and clients must log in. Otherwise both are possible, while a
///                    running cluster changes over
/// @param authorities one, or two while the first is being replaced by the second
/// @param names       further names in the certificates of all nodes, such as that of a load balancer
/// @param users       sorted by name
public record SecuritySettings(boolean required, List<Authority> authorities, List<String> names,
        List<User> users, List<Invitation> invitations) {
    public static final int USERS_MAX = 1_000;
    private static final int FORMAT = 1;
    private static final int WITHOUT_ACL = 0;
    private static final int PLAIN_ACL = 1;
    private static final int DETAILED_ACL = 2;
    private static final int ACL_WITH_DATABASES = 3;
    /// The bits that are set if their commands are forbidden. Settings that do not know them allow the commands.
    private static final int INVERTED_BITS = bit(CommandKind.SCRIPTING);

    public SecuritySettings {
        authorities = List.copyOf(authorities);
        names = List.copyOf(names);
        users = users.stream().sorted(Comparator.comparing(User::name)).toList();
        invitations = List.copyOf(invitations);
        if (authorities.isEmpty())
            throw new IllegalArgumentException("a cluster needs a certificate authority");
        if (users.size() > USERS_MAX) {
            throw new IllegalArgumentException(
                    users.size() + " users; a cluster has at most " + USERS_MAX);
        }
        if (invitations.size() > Invitation.MAX) {
            throw new IllegalArgumentException(invitations.size()
                    + " join tokens; a cluster has at most " + Invitation.MAX);
        }
    }

    /// Returns null for an open cluster.
    ///
    /// @throws IllegalArgumentException if the content is not valid
    public static @Nullable SecuritySettings of(SecurityRecord stored) {
        return stored.version() == 0 ? null : decode(stored.content());
    }

    /// Returns the oldest authority, which every client of the cluster knows.
    public Authority authority() {
        return authorities.getFirst();
    }

    /// Returns null if there is no such user.
    public @Nullable User user(String name) {
        for (var user : users)
            if (user.name().equals(name)) return user;
        return null;
    }

    /// Whether a user can log in and administer the cluster.
    boolean hasAdmin() {
        return users.stream().anyMatch(user -> user.isAdmin() && !user.passwords().isEmpty());
    }

    public SecuritySettings withRequired(boolean nowRequired) {
        return new SecuritySettings(nowRequired, authorities, names, users, invitations);
    }

    public SecuritySettings withAuthorities(List<Authority> newAuthorities) {
        return new SecuritySettings(required, newAuthorities, names, users, invitations);
    }

    public SecuritySettings withNames(List<String> newNames) {
        return new SecuritySettings(required, authorities, newNames, users, invitations);
    }

    /// Adds a user, or replaces the one with the same name.
    public SecuritySettings withUser(User user) {
        var next = new ArrayList<>(without(user.name()).users);
        next.add(user);
        return new SecuritySettings(required, authorities, names, next, invitations);
    }

    public SecuritySettings without(String userName) {
        return new SecuritySettings(required, authorities, names,
                users.stream().filter(user -> !user.name().equals(userName)).toList(),
                invitations);
    }

    public SecuritySettings withInvitations(List<Invitation> newInvitations) {
        return new SecuritySettings(required, authorities, names, users, newInvitations);
    }

    /// Returns the invitation with this secret; null if there is none.
    public @Nullable Invitation invitation(String secret) {
        for (var invitation : invitations)
            if (invitation.isSecret(secret)) return invitation;
        return null;
    }

    /// Replaces the invitation with the same ID.
    public SecuritySettings withInvitation(Invitation changed) {
        return withInvitations(invitations.stream()
                .map(each -> each.id().equals(changed.id()) ? changed : each).toList());
    }

    /// Encodes the content of a [SecurityRecord]; see `docs/formats.md`.
    public Bytes encode() {
        var out = new FieldWriter(1024).u8(FORMAT).bool(required).i32(authorities.size());
        for (var authority : authorities)
            out.bytes(authority.certificate()).bytes(authority.privateKey());
        out.i32(names.size());
        for (var name : names)
            out.text(name);
        out.i32(users.size());
        for (var user : users)
            write(out, user);
        out.i32(invitations.size());
        for (var invitation : invitations) {
            out.text(invitation.id()).bytes(invitation.secret()).i64(invitation.expires())
                    .bool(invitation.once()).text(invitation.usedBy());
        }
        return Bytes.wrap(out.toBytes());
    }

    private static void write(FieldWriter out, User user) {
        out.text(user.name()).bool(user.enabled()).i32(user.passwords().size());
        for (var password : user.passwords())
            out.bytes(password.salt()).i32(password.rounds()).bytes(password.hash());
        var acl = user.acl();
        var rules = acl == null ? user.rules() : acl.patterns();
        out.i32(rules.size());
        for (var rule : rules)
            out.u8(code(rule.permission())).bytes(rule.prefix());
        out.u8(formOf(acl));
        if (acl == null) return;
        out.i32(acl.commands().stream().mapToInt(SecuritySettings::bit).sum() ^ INVERTED_BITS);
        if (!acl.isDetailed()) return;
        out.i32(acl.globs().size());
        for (var glob : acl.globs())
            out.u8(code(glob.permission())).bytes(glob.text());
        out.i32(acl.commandRules().size());
        for (var rule : acl.commandRules())
            out.bool(rule.allows()).text(rule.word());
        if (!acl.databases().isAll()) out.i32(acl.databases().bits());
    }

    private static int formOf(@Nullable AclRules acl) {
        if (acl == null) return WITHOUT_ACL;
        if (!acl.databases().isAll()) return ACL_WITH_DATABASES;
        return acl.isDetailed() ? DETAILED_ACL : PLAIN_ACL;
    }

    private static SecuritySettings decode(Bytes content) {
        var in = new FieldReader(content.array());
        int format = in.u8();
        if (format != FORMAT) {
            throw new IllegalArgumentException("security settings of version " + format
                    + "; this binary reads version " + FORMAT);
        }
        var settings = new SecuritySettings(in.bool(),
                in.list(8, "authorities", () -> new Authority(in.bytes(), in.bytes())),
                in.list(4, "names", in::text), in.list(14, "users", () -> readUser(in)),
                in.list(21, "invitations", () -> new Invitation(in.text(), in.bytes(), in.natural(),
                        in.bool(), in.text())));
        in.end("the security settings");
        return settings;
    }

    private static User readUser(FieldReader in) {
        var user = new User(in.text(), in.bool(),
                in.list(12, "passwords",
                        () -> new PasswordHash(in.bytes(), in.i32(), in.bytes())),
                in.list(5, "rules", () -> new Rule(readPermission(in), in.bytes())));
        int form = in.u8();
        return switch (form) {
            case WITHOUT_ACL -> user;
            case PLAIN_ACL -> user.withAcl(new AclRules(user.rules(), readCommands(in)));
            case DETAILED_ACL,
                    ACL_WITH_DATABASES ->
                user.withAcl(new AclRules(user.rules(), readCommands(in),
                        in.list(5, "patterns", () -> new GlobRule(readPermission(in), in.bytes())),
                        in.list(3, "commands", () -> new CommandRule(in.bool(), in.text())),
                        form == DETAILED_ACL ? DatabaseSet.ALL : new DatabaseSet(in.i32())));
            default -> throw new IllegalArgumentException("ACL rules of an unknown form");
        };
    }

    private static int bit(CommandKind kind) {
        return 1 << switch (kind) {
            case READ -> 0;
            case WRITE -> 1;
            case PUBSUB -> 2;
            case ADMIN -> 3;
            case KEYS -> 4;
            case FLUSHALL -> 5;
            case FLUSHDB -> 6;
            case INFO -> 7;
            case METRICS -> 8;
            case SCRIPTING -> 9;
            case SORT -> 10;
            case SORT_RO -> 11;
            case RESTORE -> 12;
            case SWAPDB -> 13;
            case READ_HASH -> 14;
            case WRITE_HASH -> 15;
            case READ_LIST -> 16;
            case WRITE_LIST -> 17;
            case READ_SET -> 18;
            case WRITE_SET -> 19;
            case READ_SORTED_SET -> 20;
            case WRITE_SORTED_SET -> 21;
            case READ_STREAM -> 22;
            case WRITE_STREAM -> 23;
            case READ_GEO -> 24;
            case WRITE_GEO -> 25;
            case READ_BITMAP -> 26;
            case WRITE_BITMAP -> 27;
            case READ_HYPERLOGLOG -> 28;
            case WRITE_HYPERLOGLOG -> 29;
        };
    }

    private static Set<CommandKind> readCommands(FieldReader in) {
        int bits = in.i32() ^ INVERTED_BITS;
        var commands = EnumSet.allOf(CommandKind.class);
        commands.removeIf(kind -> (bits & bit(kind)) == 0);
        if (commands.size() != Integer.bitCount(bits))
            throw new IllegalArgumentException("unknown commands in the bits " + bits);
        return commands;
    }

    private static int code(Permission permission) {
        return switch (permission) {
            case READ -> 1;
            case WRITE -> 2;
            case CHANNEL -> 3;
            case METRICS -> 4;
            case ADMIN -> 5;
        };
    }

    private static Permission readPermission(FieldReader in) {
        int code = in.u8();
        for (var permission : Permission.values())
            if (code(permission) == code) return permission;
        throw new IllegalArgumentException("no permission has code " + code);
    }
}
