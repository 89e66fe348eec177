package org.bellwether.server.security;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Read;
import org.bellwether.api.RedisCall;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.Refusal;
import org.bellwether.api.Step;
import org.bellwether.api.Upload;
import org.jspecify.annotations.Nullable;

/// Decides what a client may do, for every protocol. Each part of a compound command is checked.
///
/// The switches here have no default case, so that a new command does not compile without a decision.
public final class Access {
    /// Allows everything: for the clients of a cluster without security settings.
    public static final Access EVERYTHING = new Access(List.of(Rule.ADMIN));
    /// Allows nothing but requests that need no right.
    public static final Access NOTHING = new Access(List.of());

    private final List<Rule> rules;
    private final AclRules acl;
    private final boolean isAdmin;

    Access(List<Rule> rules) {
        this(rules, AclRules.of(rules));
    }

    private Access(List<Rule> rules, AclRules acl) {
        this.rules = rules;
        this.acl = acl;
        this.isAdmin = rules.contains(Rule.ADMIN);
    }

    /// Returns what the user may do once it has logged in.
    public static Access of(User user) {
        return new Access(user.rules(), user.aclRules());
    }

    public boolean isAdmin() {
        return isAdmin;
    }

    boolean hasSameRules(Access other) {
        return rules.equals(other.rules) && acl.equals(other.acl);
    }

    /// Whether the client has this right for every name that starts with `name`.
    public boolean allows(Right right, Bytes name) {
        // `ACL SETUSER` can make an administrator without channels.
        if (right == Right.CHANNEL) return allows(CommandKind.PUBSUB) && acl.covers(right, name);
        if (isAdmin) return true;
        for (var rule : rules)
            if (rule.covers(right, name)) return true;
        return false;
    }

    /// Whether there is a key that the client may write.
    public boolean mayWriteAnyKey() {
        return isAdmin || rules.stream().anyMatch(rule -> rule.right() == Right.WRITE);
    }

    /// Whether a key pattern of the user gives this right, whatever commands the user may run.
    public boolean hasPattern(Right right, Bytes key) {
        return isAdmin || acl.covers(right, key);
    }

    /// Whether the client may run Redis commands of this kind, on the keys and channels for which it has the right.
    public boolean allows(CommandKind kind) {
        return acl.commands().contains(kind);
    }

    /// Returns the prefixes of the keys that start with `within` and that the client may read. They are sorted, and none starts
    /// with another.
    public List<Bytes> readablePrefixes(Bytes within) {
        if (allows(Right.READ, within)) return List.of(within);
        var sorted = rules.stream()
                .filter(rule -> rule.right() == Right.READ && rule.prefix().startsWith(within))
                .map(Rule::prefix).sorted().toList();
        var prefixes = new ArrayList<Bytes>();
        for (var prefix : sorted)
            if (prefixes.isEmpty() || !prefix.startsWith(prefixes.getLast())) prefixes.add(prefix);
        return prefixes;
    }

    /// Returns null if the client may have this command applied.
    public Refusal.@Nullable Forbidden check(Command command) {
        if (isAdmin) return null;
        return switch (command) {
            case Command.Plain plain -> check(plain);
            case Command.Transaction(var watches, var steps) -> {
                for (var watch : watches) {
                    var refusal = check(Right.READ, watch.key());
                    if (refusal != null) yield refusal;
                }
                for (var step : steps) {
                    var refusal = check(step);
                    if (refusal != null) yield refusal;
                }
                yield null;
            }
            // The runner checks each step of a program. Scripts are no secret, as in Redis.
            case Command.Program _, Command.SetScripts _ -> null;
            case Command.Change _ -> forbidden("change the cluster");
            case Upload _ -> forbidden("store pieces of values");
        };
    }

    /// Returns null if the client may do this.
    public Refusal.@Nullable Forbidden check(Step step) {
        if (isAdmin) return null;
        return switch (step) {
            case Command.Plain command -> check(command);
            case Read.Plain read -> check((Read) read);
        };
    }

    private Refusal.@Nullable Forbidden check(Command.Plain command) {
        return switch (command) {
            case Command.Put put -> checkSingle(put, put.givesBack());
            case Command.Delete delete -> checkSingle(delete, delete.givesBack());
            case Command.Batch(var commands) -> {
                for (var single : commands) {
                    var refusal = checkSingle(single, single.givesBack());
                    if (refusal != null) yield refusal;
                }
                yield null;
            }
            case Command.Edit(var key, var how, var condition) ->
                check(key, showsValue(how) || showsValue(condition), true);
            case Command.Expire expire -> check(expire.key(), expire.givesBack(), true);
            // As in Redis: the old key must be readable, because its value can be read under the new name.
            case Command.Rename(var from, var to, var _) -> first(check(from, true, true),
                    check(to, false, true));
            case Command.Copy(var from, var to, var _) -> first(check(from, true, false),
                    check(to, false, true));
            case Command.Clear() -> allows(CommandKind.FLUSHALL) || allows(CommandKind.FLUSHDB)
                    ? check(Right.WRITE, Bytes.EMPTY)
                    : forbidden("delete all keys");
            case Command.Call(var call) -> check(call);
            case Command.InDatabase(var _, var inner) -> check(inner);
        };
    }

    /// Only Redis clients send calls, and the row of the command has checked its [CommandKind]. So the key patterns decide,
    /// also for a user that may run only the commands on one type.
    private Refusal.@Nullable Forbidden check(RedisCall call) {
        if (call.command() == RedisCommand.FLUSHDB)
            return check((Command.Plain) new Command.Clear());
        if (call.command() == RedisCommand.SWAPDB) return checkPattern(Right.WRITE, Bytes.EMPTY);
        var refusal = call.readsOtherKeys() ? checkPattern(Right.READ, Bytes.EMPTY) : null;
        for (var key : call.readKeys())
            refusal = first(refusal, checkPattern(Right.READ, key));
        for (var key : call.writtenKeys())
            refusal = first(refusal, checkPattern(Right.WRITE, key));
        return refusal;
    }

    private Refusal.@Nullable Forbidden checkPattern(Right right, Bytes key) {
        return acl.covers(right, key) ? null : check(right, key);
    }

    private Refusal.@Nullable Forbidden checkSingle(Command.Single single, boolean givesBack) {
        return check(single.key(), givesBack || showsValue(single.condition()), true);
    }

    /// Whether the response to the change tells the value.
    private static boolean showsValue(Amendment how) {
        return switch (how) {
            case Amendment.Add _, Amendment.AddDecimal _ -> true;
            case Amendment.Append _, Amendment.Overwrite _ -> false;
        };
    }

    /// Whether a client could find out the value by trying conditions.
    private static boolean showsValue(Condition condition) {
        return switch (condition) {
            case Condition.Always _, Condition.Absent _, Condition.Exists _, Condition.At _ ->
                false;
            case Condition.ValueIs _, Condition.ValueIsNot _ -> true;
        };
    }

    /// Returns null if the client may read this.
    public Refusal.@Nullable Forbidden check(Read read) {
        if (isAdmin) return null;
        return switch (read) {
            case Read.Get(var key) -> check(Right.READ, key);
            case Read.GetMany(var keys) -> checkEach(keys);
            case Read.Count _, Read.Describe _, Read.Unchanged _ -> checkEach(read.keys());
            case Read.Query query -> check(query.call());
            case Read.InDatabase(var _, var inner) -> check((Read) inner);
            // The number of all keys tells something about those of other users.
            case Read.Size() -> check(Right.READ, Bytes.EMPTY);
            case Read.Program _ -> null;
            case Read.Scan scan -> checkListing(scan.prefix());
            case Read.ScanDatabase(var _, var scan) -> checkListing(scan.prefix());
        };
    }

    /// Returns null if the client may read all these keys.
    public Refusal.@Nullable Forbidden checkEach(List<Bytes> keys) {
        if (isAdmin) return null;
        for (var key : keys) {
            var refusal = check(Right.READ, key);
            if (refusal != null) return refusal;
        }
        return null;
    }

    /// Returns null if the client may list the keys with this prefix.
    public Refusal.@Nullable Forbidden checkListing(Bytes prefix) {
        if (allows(Right.READ, prefix)) return null;
        var own = rules.stream().filter(rule -> rule.right() == Right.READ)
                .map(rule -> "\"" + rule.prefix() + "\"").toList();
        return own.isEmpty()
                ? forbidden("list keys")
                : new Refusal.Forbidden("this user may only list keys that start with "
                        + String.join(" or ", own));
    }

    /// Returns null if the client has this right for every name that starts with `name`.
    public Refusal.@Nullable Forbidden check(Right right, Bytes name) {
        if (allows(right, name)) return null;
        return forbidden(switch (right) {
            case READ -> name.length() == 0 ? "read all keys" : "read this key";
            case WRITE -> name.length() == 0 ? "change all keys" : "change this key";
            case CHANNEL -> "use this channel";
            case METRICS -> "read the metrics";
            case ADMIN -> "administer the cluster";
        });
    }

    /// Checks one key of a write. As in Redis, `~app:* +@write` allows writes that show the value, such as `INCR`.
    private Refusal.@Nullable Forbidden check(Bytes key, boolean reads, boolean writes) {
        return first(reads && !acl.covers(Right.READ, key) ? check(Right.READ, key) : null,
                writes ? check(Right.WRITE, key) : null);
    }

    private static Refusal.@Nullable Forbidden first(Refusal.@Nullable Forbidden one,
            Refusal.@Nullable Forbidden other) {
        return one == null ? other : one;
    }

    private static Refusal.Forbidden forbidden(String what) {
        return new Refusal.Forbidden("this user may not " + what);
    }
}
