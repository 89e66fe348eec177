package org.bellwether.api;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.jspecify.annotations.Nullable;

/// A change to the stored data or to the cluster. The leader executes commands in one order, and
/// replicates their changes, which every node applies in that order.
public sealed interface Command extends StoreRequest
        permits Command.Plain, Command.Transaction, Command.Program, Command.Change, Upload,
        ScriptEdit, SettingsEdit, NoteEdit, Txn, LeaseEdit, Once, KeepHistory, Adopt, Sequence,
        FeedEdit, ExpectWatch, NumberedWrite {
    /// Whether this command is applied no matter what is stored, and returns no stored value.
    default boolean isUnconditional() {
        return false;
    }

    /// Whether this command can only make the stored data smaller. Such commands are accepted even if the disk is full.
    default boolean onlyRemoves() {
        return false;
    }

    /// A command on the stored data. It can also be a step of a [Transaction].
    sealed interface Plain extends Command, Step {}

    /// A command on one key that only its condition can prevent. It can be part of a [Batch].
    sealed interface Single extends Plain {
        /// Returns the key that this command changes.
        Bytes key();

        /// Returns the condition without which the command is refused.
        Condition condition();

        /// Whether the response contains the previous value.
        default boolean givesBack() {
            return false;
        }

        /// Returns the result of this command.
        ///
        /// @param before what the key held before; null if it was absent
        Result result(@Nullable Versioned before);

        @Override
        default List<Bytes> keys() {
            return List.of(key());
        }

        @Override
        default boolean isUnconditional() {
            return condition() instanceof Condition.Always && !givesBack();
        }

        @Override
        default int valuesMax() {
            return isUnconditional() ? 0 : 1;
        }
    }

    /// Sets the value of a key. The response is [Result.Written] or, if requested, [Result.Before].
    ///
    /// @param givesBack whether the response contains the previous value
    record Put(Bytes key, Bytes value, Condition condition, Expiry expiry,
            boolean givesBack) implements Single {
        public Put {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(value, "value");
            Objects.requireNonNull(condition, "condition");
            Objects.requireNonNull(expiry, "expiry");
        }

        /// Sets a value that does not expire, without a condition.
        public Put(Bytes key, Bytes value) {
            this(key, value, Condition.ALWAYS);
        }

        /// Sets a value with an expiry time, without a condition.
        public Put(Bytes key, Bytes value, Expiry expiry) {
            this(key, value, Condition.ALWAYS, expiry, false);
        }

        /// Sets a value that does not expire, if the condition holds.
        public Put(Bytes key, Bytes value, Condition condition) {
            this(key, value, condition, Expiry.NEVER, false);
        }

        @Override
        public Result result(@Nullable Versioned before) {
            return givesBack ? new Result.Before(before) : Result.Written.of(before == null);
        }

        @Override
        public long bytes() {
            return (long) key.length() + value.length() + Limits.bytes(condition);
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            var refusal = limits.checkKey(key);
            if (refusal == null) refusal = limits.checkValue(value.length());
            return refusal != null ? refusal : Limits.checkExpiry(expiry);
        }
    }

    /// Deletes a key. Deleting an absent key succeeds and changes nothing. The response is [Result.Deleted] or, if
    /// requested, [Result.Before].
    ///
    /// @param givesBack whether the response contains the previous value
    record Delete(Bytes key, Condition condition, boolean givesBack) implements Single {
        public Delete {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(condition, "condition");
        }

        /// Deletes a key without a condition.
        public Delete(Bytes key) {
            this(key, Condition.ALWAYS);
        }

        /// Deletes a key if the condition holds.
        public Delete(Bytes key, Condition condition) {
            this(key, condition, false);
        }

        @Override
        public Result result(@Nullable Versioned before) {
            return givesBack ? new Result.Before(before) : Result.Deleted.of(before != null);
        }

        @Override
        public long bytes() {
            return key.length() + Limits.bytes(condition);
        }

        @Override
        public boolean onlyRemoves() {
            return true;
        }
    }

    /// Several commands that are applied together at one revision, or refused together. Conditions see the state before
    /// the batch. If two commands write the same key, the later one wins. The response is [Result.Batch]; it contains no
    /// previous values.
    record Batch(List<Single> commands) implements Plain {
        public Batch {
            commands = LazyList.keepOrCopy(commands);
        }

        @Override
        public List<Bytes> keys() {
            var keys = LazyList.of(commands.size(), i -> commands.get(i).key());
            return commands instanceof LazyList ? keys : new ArrayList<>(keys);
        }

        @Override
        public long bytes() {
            return commands instanceof LazyList<?> it ? it.bytes(this::countBytes) : countBytes();
        }

        private long countBytes() {
            long bytes = 0;
            for (var command : commands)
                bytes += command.bytes();
            return bytes;
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            var refusal = limits.checkCount("batch", "commands", commands.size());
            if (refusal == null)
                refusal = Limits.firstRefusal(commands, each -> check(each, limits));
            return refusal != null ? refusal : limits.checkBytes("batch", bytes());
        }

        /// The previous values of a whole batch could exceed the limit of a frame.
        private static @Nullable Refusal check(Single command, Limits limits) {
            return command.givesBack()
                    ? new Refusal.Malformed("a command in a batch cannot return the previous value")
                    : command.check(limits);
        }

        @Override
        public boolean isUnconditional() {
            return commands.stream().allMatch(Command::isUnconditional);
        }

        @Override
        public boolean onlyRemoves() {
            return commands.stream().allMatch(Command::onlyRemoves);
        }

        @Override
        public int valuesMax() {
            return 1;
        }

        @Override
        public int parts() {
            return commands.size();
        }
    }

    /// Computes a new value from the current one, and keeps the expiry time. The [Amendment] defines the response.
    record Edit(Bytes key, Amendment how, Condition condition) implements Plain {
        public Edit {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(how, "how");
            Objects.requireNonNull(condition, "condition");
        }

        /// Changes a value without a condition.
        public Edit(Bytes key, Amendment how) {
            this(key, how, Condition.ALWAYS);
        }

        @Override
        public List<Bytes> keys() {
            return List.of(key);
        }

        @Override
        public long bytes() {
            return key.length() + how.valueBytes() + Limits.bytes(condition);
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            var refusal = limits.checkKey(key);
            return refusal != null ? refusal : how.check(limits);
        }

        @Override
        public int valuesMax() {
            return condition instanceof Condition.Always ? 0 : 1;
        }
    }

    /// Changes when a key expires. Like every write that changes something, it takes a revision. An absent key stays
    /// absent. The response is [Result.Timed] or, if requested, [Result.Before].
    ///
    /// @param givesBack whether the response contains the value
    record Expire(Bytes key, Expiry expiry, When when, boolean givesBack) implements Plain {
        public Expire {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(expiry, "expiry");
            Objects.requireNonNull(when, "when");
        }

        /// Changes the expiry time without asking for the value.
        public Expire(Bytes key, Expiry expiry, When when) {
            this(key, expiry, when, false);
        }

        @Override
        public boolean onlyRemoves() {
            return expiry instanceof Expiry.In(long millis) && millis <= 0;
        }

        @Override
        public List<Bytes> keys() {
            return List.of(key);
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            var refusal = limits.checkKey(key);
            return refusal != null ? refusal : Limits.checkExpiry(expiry);
        }

        @Override
        public int valuesMax() {
            return givesBack ? 1 : 0;
        }

        /// Which keys get the new expiry time. A key without an expiry time counts as one that expires after all others.
        public enum When {
            /// Every key.
            ALWAYS,
            /// The key does not expire yet.
            STAYS,
            /// The key has an expiry time.
            EXPIRES,
            /// The new expiry time is later than the current one.
            LATER,
            /// The new expiry time is earlier than the current one.
            EARLIER,
            /// The key has an expiry time, and the new one is earlier.
            EXPIRES_EARLIER
        }
    }

    /// Moves a value and its expiry time to another key. If both keys are the same, nothing changes. The response is
    /// [Result.Written] for the target, or [Refusal.ConditionFailed]: with the target's value if it exists and must not be
    /// replaced, without a value if the source is absent.
    ///
    /// @param replaces whether the target may exist already
    record Rename(Bytes from, Bytes to, boolean replaces) implements Plain {
        public Rename {
            Objects.requireNonNull(from, "from");
            Objects.requireNonNull(to, "to");
        }

        @Override
        public List<Bytes> keys() {
            return List.of(from, to);
        }

        @Override
        public int valuesMax() {
            return 1;
        }
    }

    /// Copies a value and its expiry time to another key; otherwise like [Rename].
    record Copy(Bytes from, Bytes to, boolean replaces) implements Plain {
        public Copy {
            Objects.requireNonNull(from, "from");
            Objects.requireNonNull(to, "to");
        }

        @Override
        public List<Bytes> keys() {
            return List.of(from, to);
        }

        @Override
        public int valuesMax() {
            return 1;
        }
    }

    /// Deletes all keys of all databases at once. The response is [Result.Done].
    record Clear() implements Plain {
        @Override
        public boolean isUnconditional() {
            return true;
        }

        @Override
        public boolean onlyRemoves() {
            return true;
        }
    }

    /// Performs a command of Redis that may write, such as one for hashes or lists. [StoreCall]
    /// defines the response.
    record DefinedCall(StoreCall storeCall) implements Plain {
        public DefinedCall {
            if (!storeCall.signature().writes())
                throw new IllegalArgumentException(storeCall.signature().name() + " is a read");
        }

        @Override
        public List<Bytes> keys() {
            return storeCall.keys();
        }

        @Override
        public long bytes() {
            return storeCall.bytes();
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            return storeCall.check(limits);
        }

        @Override
        public boolean onlyRemoves() {
            return storeCall.signature().onlyRemoves();
        }
    }

    /// Performs a command in one of the [Limits#DATABASES] databases. Without this wrapper, commands use database 0.
    record InDatabase(int database, Plain command) implements Plain {
        public InDatabase {
            if (Objects.requireNonNull(command, "command") instanceof InDatabase)
                throw new IllegalArgumentException("a command has one database");
        }

        @Override
        public List<Bytes> keys() {
            return command.keys();
        }

        @Override
        public long bytes() {
            return command.bytes();
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            var refusal = Limits.checkDatabase(database);
            return refusal != null ? refusal : command.check(limits);
        }

        @Override
        public int valuesMax() {
            return command.valuesMax();
        }

        @Override
        public int parts() {
            return command.parts();
        }

        @Override
        public boolean onlyRemoves() {
            return command.onlyRemoves();
        }
    }

    /// Commands and reads that are performed in order, with no other request in between, if no watched key has changed.
    /// Each step sees the changes of the steps before it. If a step is refused, the other steps are still performed. The
    /// response is [Result.Steps], or [Refusal.ConditionFailed] if a watched key has changed. All
    /// changes share one revision.
    record Transaction(List<Watch> watches, List<Step> steps) implements Command {
        public Transaction {
            watches = List.copyOf(watches);
            steps = List.copyOf(steps);
        }

        /// Returns a transaction that is performed only once, even if it is sent again after [Outcome.Unknown]. Then
        /// [Refusal.ConditionFailed] means that an earlier attempt was applied. The result has one more outcome than there
        /// are steps, for the key that remembers the request.
        ///
        /// @param requestId an unused key, the same for each attempt
        /// @param kept      how long the cluster remembers the request; longer than the caller repeats it
        /// @return the transaction
        public static Transaction once(Bytes requestId, Duration kept, List<Step> steps) {
            var all = new ArrayList<>(steps);
            all.add(new Put(requestId, Bytes.EMPTY, Expiry.after(kept)));
            return new Transaction(List.of(new Watch(requestId, Revision.NONE)), all);
        }

        @Override
        public List<Bytes> keys() {
            var keys = new ArrayList<Bytes>(watches.size() + steps.size());
            for (var watch : watches)
                keys.add(watch.key());
            for (var step : steps)
                keys.addAll(step.keys());
            return keys;
        }

        @Override
        public long bytes() {
            long bytes = 0;
            for (var watch : watches)
                bytes += watch.key().length();
            for (var step : steps)
                bytes += step.bytes();
            return bytes;
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            var refusal = limits.checkCount(Subject.TRANSACTION.what, "steps", steps.size());
            if (refusal == null && !watches.isEmpty())
                refusal = limits.checkCount(Subject.TRANSACTION.what, "watched keys",
                        watches.size());
            if (refusal == null)
                refusal = Limits.firstRefusal(watches, watch -> limits.checkKey(watch.key()));
            if (refusal == null) refusal = Limits.firstRefusal(steps, step -> step.check(limits));
            if (refusal != null) return refusal;
            long parts = 0;
            for (var step : steps)
                parts += step.parts();
            return parts > limits.batchCommandsMax()
                    ? new Refusal.OverLimit(Subject.TRANSACTION, parts, limits.batchCommandsMax(),
                            "commands and keys")
                    : checkSize(limits);
        }

        private @Nullable Refusal checkSize(Limits limits) {
            var refusal = limits.checkBytes(Subject.TRANSACTION.what, bytes());
            long arguments = 0;
            for (var step : steps)
                arguments += argumentsOf(step);
            return refusal != null || arguments <= limits.argumentsMax()
                    ? refusal
                    : new Refusal.OverLimit(Subject.TRANSACTION, arguments, limits.argumentsMax(),
                            "arguments");
        }

        private static int argumentsOf(Step step) {
            return switch (step) {
                case DefinedCall any -> any.storeCall().arguments().size();
                case Read.DefinedQuery query -> query.storeCall().arguments().size();
                case InDatabase it -> argumentsOf(it.command());
                case Read.InDatabase it -> argumentsOf(it.read());
                case Plain _, Read.Plain _ -> 0;
            };
        }

        @Override
        public boolean onlyRemoves() {
            return steps.stream()
                    .allMatch(step -> !(step instanceof Command command) || command.onlyRemoves());
        }
    }

    /// A script, which chooses its commands from what it reads. The leader runs it with its
    /// script runner, and replicates its changes as one atomic write, so replicas do not run the
    /// script. The response is [Result.Output].
    record Program(Bytes code) implements Command {
        public Program {
            Objects.requireNonNull(code, "code");
        }

        @Override
        public long bytes() {
            return code.length();
        }
    }

    /// A change to the membership or to leadership. The leader performs one change at a time; a change is complete when it
    /// is committed.
    sealed interface Change extends Command {}

    /// Adds a node to the cluster. The node gets an ID and becomes a learner; the leader decides whether it becomes a
    /// voter once it has caught up. The response is [Result.Joined].
    ///
    /// @param nonce chosen by the new node and kept, so that a repeated request adds only one node
    /// @param name  a short name for users; if it is empty, the cluster chooses one
    /// @param peer  if a silent member has this address, the new node replaces it
    /// @param standby whether the node must never get a vote. A read replica joins so too
    record Join(UUID nonce, String name, Address peer, Address http,
            boolean standby) implements Change {
        /// Adds a node that may get a vote.
        public Join(UUID nonce, String name, Address peer, Address http) {
            this(nonce, name, peer, http, false);
        }

        public Join {
            Objects.requireNonNull(nonce, "nonce");
            Objects.requireNonNull(name, "name");
            Objects.requireNonNull(peer, "peer");
            Objects.requireNonNull(http, "http");
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            return Limits.checkName(name);
        }
    }

    /// Removes a node from the cluster for good. The node is notified and stops. The response is [Result.Done].
    record Remove(NodeId node) implements Change {
        public Remove {
            Objects.requireNonNull(node, "node");
        }
    }

    /// Changes the addresses of a node. The response is [Result.Done].
    record Move(NodeId node, Address peer, Address http, RespAddresses resp) implements Change {
        public Move {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(peer, "peer");
            Objects.requireNonNull(http, "http");
            Objects.requireNonNull(resp, "resp");
        }

        /// Changes the addresses of a node that has none for Redis clients.
        public Move(NodeId node, Address peer, Address http) {
            this(node, peer, http, RespAddresses.NONE);
        }
    }

    /// Records the zone and the duty of a node. Each node sends this whenever the membership differs
    /// from its configuration. The response is [Result.Done].
    record Place(NodeId node, Placement placement) implements Change {
        public Place {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(placement, "placement");
        }
    }

    /// Sets how many voters the leader tries to keep. The response is [Result.Done].
    record SetVoters(int target) implements Change {
        @Override
        public @Nullable Refusal check(Limits limits) {
            return target >= 1 && target <= Limits.VOTERS_MAX
                    ? null
                    : new Refusal.Malformed("the number of voters must be from 1 to "
                            + Limits.VOTERS_MAX + ", not " + target);
        }
    }

    /// Allows or forbids lease reads. The response is [Result.Done].
    record SetLeaseReads(boolean on) implements Change {}

    /// Transfers leadership. The response is [Result.Done].
    ///
    /// @param to the new leader; null for the voter with the most complete log
    record Transfer(@Nullable NodeId to) implements Change {}

    /// Puts the newest rules of the state machine into effect, which happens by itself after a day. From then on the previous
    /// program cannot be started on the data any more. The response is [Result.Done]. Only the leader accepts this command.
    record Upgrade() implements Change {}

    /// Stops the [script][Program] that the leader is running, which changes nothing then, and a slow
    /// read-only script on the node that is asked. It does not wait behind other writes. The response is [Result.Done], or [Result.Absent] if none
    /// runs.
    record StopProgram() implements Change {}

    /// Replaces the cluster's security settings. The response is [Result.Done]. Another change in the meantime is a
    /// [Refusal.Conflict].
    ///
    /// @param next made from the current settings by [SecurityRecord#next]
    record SetSecurity(SecurityRecord next) implements Change {
        public SetSecurity {
            Objects.requireNonNull(next, "next");
        }

        @Override
        public long bytes() {
            return next.content().length();
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            int length = next.content().length();
            return length <= Limits.SECURITY_BYTES_MAX
                    ? null
                    : new Refusal.OverLimit("users and certificates", length,
                            Limits.SECURITY_BYTES_MAX, "bytes");
        }
    }
}
