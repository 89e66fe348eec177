package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.KeyRange;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.SecurityRecord;
import org.bellwether.api.Settings;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.StoreRequest;
import org.bellwether.contract.Backup;
import org.bellwether.contract.ClusterEvent;
import org.bellwether.contract.Comparison;
import org.bellwether.contract.HistoryState;
import org.bellwether.contract.KeyStatistics;
import org.bellwether.contract.KeyValueStore;
import org.bellwether.contract.Listing;
import org.bellwether.contract.NodeView;
import org.bellwether.contract.PatientCaller;
import org.bellwether.contract.ReadCaller;
import org.jspecify.annotations.Nullable;

/// The store as one client may use it. Requests without the necessary permission are refused. In a
/// secure cluster, changes of the cluster and backups are noted in the audit log.
public final class UserStore implements KeyValueStore {
    private final KeyValueStore store;
    private final ClusterSecurity security;
    private final Login login;
    private final InetAddress from;

    /// @param store of the node, for all clients
    /// @param from  the client's address
    public UserStore(KeyValueStore store, ClusterSecurity security, Login login, InetAddress from) {
        this.store = store;
        this.security = security;
        this.login = login;
        this.from = from;
    }

    /// Returns the store for the same client, which has shown a valid invitation.
    public UserStore invitedBy(Invitation invitation) {
        return new UserStore(store, security,
                new Login(JoinToken.PREFIX + invitation.id(), Access.EVERYTHING), from);
    }

    /// Notes in the audit log that the client has asked for something without permission.
    ///
    /// @param what must not contain text of the client
    public void recordRefusal(String what) {
        if (security.settings() == null) return;
        security.audit().addLogin(
                new AuditRecord(login.user(), from, "request", what, AuditRecord.REFUSED));
    }

    private void record(String action, String detail, String result) {
        security.audit().addChange(new AuditRecord(login.user(), from, action, detail, result));
    }

    public Login login() {
        return login;
    }

    /// Returns the name under which the client uses leases: its own, or [LeaseEdit#ANY_USER].
    public String leaseUser() {
        return access().isAdmin() ? LeaseEdit.ANY_USER : login.user();
    }

    /// Gives a command an idempotency key. Each user has keys of its own, or one could read the
    /// outcomes of another.
    public Once once(Bytes key, Command command) {
        var user = (login.user() + "\n").getBytes(ISO_8859_1);
        return new Once(Bytes.wrap(ByteBuffer.allocate(user.length + key.length()).put(user)
                .put(key.array()).array()), command);
    }

    public Access access() {
        return login.access();
    }

    private static boolean isRefused(@Nullable Refusal refusal, Consumer<? super Outcome> reply) {
        if (refusal == null) return false;
        reply.accept(new Outcome.Refused(refusal));
        return true;
    }

    @Override
    public void write(Command command, Ack ack, Duration timeout,
            Consumer<? super Outcome> reply) {
        whenAllowed(command, timeout, left -> writeAndRecord(command, ack, left, reply), reply);
    }

    /// Checks all permissions for a write. That takes a while if it needs a [LeaseCheck].
    ///
    /// @param allowed gets the rest of the timeout
    public void whenAllowed(Command command, Duration timeout, Consumer<Duration> allowed,
            Consumer<? super Outcome> refused) {
        if (isRefused(refusalOf(command), refused)) return;
        var check = leaseCheckOf(command);
        if (check == null)
            allowed.accept(timeout);
        else
            check.run(timeout, allowed, refused);
    }

    /// Returns the check that a write needs beside [#refusalOf], or null.
    public @Nullable LeaseCheck leaseCheckOf(Command command) {
        return LeaseCheck.of(command, store, login);
    }

    private void writeAndRecord(Command command, Ack ack, Duration timeout,
            Consumer<? super Outcome> reply) {
        var before = security.settings();
        if (!(command instanceof Command.Change change)
                || before == null && !(change instanceof Command.SetSecurity)) {
            store.write(command, ack, timeout, reply);
            return;
        }
        store.write(command, ack, timeout, PatientCaller.like(reply, outcome -> {
            for (var each : AuditedChange.of(change, before))
                record(each.action(), each.detail(), AuditRecord.resultOf(outcome));
            reply.accept(outcome);
        }));
    }

    /// Changes settings of the cluster. The front end has checked that the client may.
    public void configure(SettingsEdit edit, Duration timeout, Consumer<? super Outcome> reply) {
        store.write(edit, timeout, PatientCaller.like(reply, outcome -> {
            edit.values().forEach(
                    (setting, value) -> recordChange("setting", setting.word() + " " + value,
                            outcome));
            reply.accept(outcome);
        }));
    }

    /// Notes in the audit log a change that the front end has made for this client.
    public void recordChange(String action, String detail, Outcome outcome) {
        if (security.settings() != null) record(action, detail, AuditRecord.resultOf(outcome));
    }

    /// Notes in the audit log that the client has created or deleted a feed.
    public void recordChange(FeedEdit edit, Outcome outcome) {
        // An invalid name could be any text.
        if (edit instanceof FeedEdit.Acknowledge || edit.check(store.limits()) != null) return;
        recordChange("feed",
                (edit instanceof FeedEdit.Create ? "create " : "delete ") + edit.name(),
                outcome);
    }

    /// See [AuditLog#addFlush].
    public void recordFlush(String command, String databases, long entryBefore, Outcome outcome) {
        security.audit().addFlush(new AuditRecord(login.user(), from, command, databases,
                AuditRecord.resultOf(outcome)), entryBefore);
    }

    /// Returns why the client may not make this request for keys; null if it may.
    public @Nullable Refusal refusalOf(StoreRequest request) {
        var forbidden = access().check(request);
        return forbidden != null ? forbidden : Limits.checkNoEmptyKey(request);
    }

    @Override
    public void read(Read read, Consistency consistency, Duration timeout,
            Consumer<? super Outcome> reply) {
        if (!isRefused(refusalOf(read), reply)) store.read(read, consistency, timeout, reply);
    }

    @Override
    public void readAll(List<Bytes> keys, Consistency consistency, Duration timeout,
            ReadCaller reply) {
        if (!isRefused(refusalOf(new Read.GetMany(keys)), reply))
            store.readAll(keys, consistency, timeout, reply);
    }

    @Override
    public void list(Bytes prefix, Consistency consistency, Duration timeout,
            Consumer<? super Listing> opened, Consumer<? super Outcome> refused) {
        if (!isRefused(access().checkListing(prefix), refused))
            store.list(prefix, consistency, timeout, opened, refused);
    }

    /// Opens a listing only for [Listing#readValue]. It checks no permission, so the items must come
    /// from a response to this client.
    public void openValues(Consistency consistency, Duration timeout,
            Consumer<? super Listing> opened, Consumer<? super Outcome> refused) {
        store.list(Bytes.EMPTY, consistency, timeout, opened, refused);
    }

    /// @throws IllegalStateException if the client is no administrator, which the front end has to check first
    @Override
    public @Nullable Backup backup() {
        return recorded(store::backup);
    }

    @Override
    public @Nullable Backup backupWithCaKeys() {
        return recorded(store::backupWithCaKeys);
    }

    private @Nullable Backup recorded(Supplier<@Nullable Backup> start) {
        if (!access().isAdmin())
            throw new IllegalStateException("a backup for a client without permission");
        var backup = start.get();
        if (security.settings() != null) {
            record("backup", backup == null ? "" : "revision " + backup.revision(),
                    backup == null ? AuditRecord.UNAVAILABLE : AuditRecord.OK);
        }
        return backup;
    }

    @Override
    public Outcome.@Nullable Overloaded backupRefusal() {
        return store.backupRefusal();
    }

    @Override
    public void compare(long index, Duration timeout, Consumer<? super Comparison> opened,
            Consumer<String> refused) {
        if (access().isAdmin())
            store.compare(index, timeout, opened, refused);
        else
            refused.accept("this user may not administer the cluster");
    }

    @Override
    public NodeView node() {
        return store.node();
    }

    @Override
    public ClusterView cluster() {
        return store.cluster();
    }

    @Override
    public List<ClusterEvent> events(long after) {
        return store.events(after);
    }

    @Override
    public long elapsedMillis() {
        return store.elapsedMillis();
    }

    @Override
    public long clusterMillis() {
        return store.clusterMillis();
    }

    @Override
    public SecurityRecord security() {
        return access().isAdmin() ? store.security() : SecurityRecord.NONE;
    }

    @Override
    public Settings settings() {
        return store.settings();
    }

    @Override
    public Limits limits() {
        return store.limits();
    }

    @Override
    public List<NodeId> smallestHeaps() {
        return store.smallestHeaps();
    }

    @Override
    public Limits writeLimits() {
        return store.writeLimits();
    }

    @Override
    public long stalledNanos() {
        return store.stalledNanos();
    }

    @Override
    public @Nullable KeyStatistics statistics() {
        return store.statistics();
    }

    @Override
    public HistoryState historyOf(KeyRange range) {
        return store.historyOf(range);
    }

    @Override
    public boolean isLeaseOf(long id, String user) {
        return store.isLeaseOf(id, user);
    }
}
