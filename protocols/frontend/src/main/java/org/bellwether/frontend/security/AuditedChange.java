package org.bellwether.frontend.security;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.bellwether.api.Command;
import org.jspecify.annotations.Nullable;

/// A change of the cluster, as the audit log describes it.
record AuditedChange(String action, String detail) {
    /// @param before the security settings to which the change refers; null if there are none
    static List<AuditedChange> of(Command.Change change, @Nullable SecuritySettings before) {
        return switch (change) {
            case Command.Join join -> one("join", (join.name() + " " + join.peer()).strip());
            case Command.Remove remove -> one("remove", remove.node().toString());
            case Command.Move move -> one("move", move.node().toString());
            case Command.Place place -> one("place", place.node().toString());
            case Command.Transfer(var to) -> one("transfer", to == null ? "" : to.toString());
            case Command.SetVoters(int target) -> one("voters", Integer.toString(target));
            case Command.SetLeaseReads(boolean on) -> one("lease_reads", on ? "on" : "off");
            case Command.StopProgram _ -> List.of();
            case Command.Upgrade _ -> one("upgrade", "");
            case Command.SetSecurity(var next) -> before == null
                    ? one("security_enabled", "")
                    : between(before, Objects.requireNonNull(SecuritySettings.of(next)));
        };
    }

    private static List<AuditedChange> one(String action, String detail) {
        return List.of(new AuditedChange(action, detail));
    }

    private static List<AuditedChange> between(SecuritySettings before, SecuritySettings after) {
        var changes = new ArrayList<AuditedChange>();
        if (before.required() != after.required())
            changes.add(new AuditedChange("security_required", ""));
        if (!before.authorities().equals(after.authorities())) {
            var ending = after.authority().equals(before.authority()) ? "cancelled" : "replaced";
            changes.add(new AuditedChange(
                    "authority_" + (after.authorities().size() > 1 ? "added" : ending), ""));
        }
        compare("name", index(before.names(), name -> name), index(after.names(), name -> name),
                changes);
        compare("user", index(before.users(), User::name), index(after.users(), User::name),
                changes);
        compare("invitation", index(before.invitations(), Invitation::id),
                index(after.invitations(), Invitation::id), changes);
        return changes;
    }

    private static <T> Map<String, T> index(List<T> all, Function<T, String> name) {
        var byName = new LinkedHashMap<String, T>();
        all.forEach(each -> byName.put(name.apply(each), each));
        return byName;
    }

    private static <T> void compare(String kind, Map<String, T> before, Map<String, T> after,
            List<AuditedChange> changes) {
        after.forEach((name, now) -> {
            var earlier = before.get(name);
            if (earlier == null)
                changes.add(new AuditedChange(kind + "_added", name + difference(null, now)));
            else if (!earlier.equals(now))
                changes.add(new AuditedChange(kind + "_changed", name + difference(earlier, now)));
        });
        for (var name : before.keySet())
            if (!after.containsKey(name)) changes.add(new AuditedChange(kind + "_removed", name));
    }

    /// Says what is new about a user.
    private static String difference(@Nullable Object before, Object after) {
        if (!(after instanceof User user)) return "";
        var earlier = before instanceof User known ? known : null;
        var parts = new ArrayList<String>();
        if (earlier != null && !earlier.passwords().equals(user.passwords()))
            parts.add("passwords");
        if (earlier == null ? !user.enabled() : earlier.enabled() != user.enabled())
            parts.add(user.enabled() ? "enabled" : "disabled");
        if (earlier == null || !earlier.rules().equals(user.rules())) {
            parts.add(user.rules().stream().map(AuditedChange::describe)
                    .collect(Collectors.joining(", ", "rights [", "]")));
        }
        var acl = user.acl();
        if (!Objects.equals(acl, earlier == null ? null : earlier.acl()))
            parts.add("ACL [" + AclText.describe(user.aclRules()) + "]");
        return ": " + String.join(", ", parts);
    }

    private static String describe(Rule rule) {
        return rule.permission().name().toLowerCase(Locale.ROOT)
                + (rule.permission().hasPrefix() ? " " + rule.prefix() + "*" : "");
    }
}
