package org.bellwether.request;

import java.util.List;
import java.util.Map;
import org.bellwether.api.Adopt;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Expiry;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Once;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.Sequence;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.StoreRequest;
import org.bellwether.api.Txn;
import org.bellwether.api.Upload;
import org.bellwether.api.Watch;

/// The versions of the rules by which commands change the state. Every program supports all versions
/// up to its newest one, so that a log has the same effect everywhere. A new version comes into
/// effect through a log entry, when all nodes support it. A new cluster starts with the newest.
///
/// All versions up to 9 are released, and never change. A new format of the log or of a row
/// belongs to version 10, which may change until it is released.
public final class RulesVersion {
    /// The typed commands on strings, and the changes of the membership.
    public static final int V1 = 1;
    /// Lease reads. The first release has this version.
    public static final int V3 = 3;
    /// Collections, databases, large strings, scripts, users, and expiry times that are far away.
    public static final int V4 = 4;
    /// The leader executes each write, and the log carries its mutations. Only these are rules, so a
    /// new command or option needs no new version.
    public static final int V5 = 5;
    /// Entries carry receipts for the writes of other nodes, and pops can keep their elements for
    /// redelivery. The membership has zones, duties and replacements of lost voters. Release 0.3.0
    /// has this version.
    public static final int V6 = 6;
    /// All changes of a transaction or a script share one revision, and a watch notices a key that
    /// came and went. Sorted sets, scripts and transactions have redelivery. Release 0.4.0 has
    /// this version.
    public static final int V7 = 7;
    /// The reads and writes of one connection travel to the leader as a sequence, with one receipt.
    /// Redelivery knows libraries, and a push can cancel a kept element. Release 0.5.0 has this
    /// version.
    public static final int V8 = 8;
    /// Nodes tell each other whether their data is intact. Redelivery can undo RQ's move. Release
    /// 0.6.0 has this version.
    public static final int V9 = 9;
    /// `redeliver-auto` is on by default. A forward says when its clients were last seen, and a
    /// leader says when it has had no space for a worker's write. Backups that are not encrypted lack the
    /// keys of the CAs.
    public static final int V10 = 10;
    /// The newest version that this program applies.
    public static final int NEWEST = V10;

    private RulesVersion() {}

    /// Returns the settings in effect under a version, given those that are stored.
    public static Settings settingsIn(int version, Settings stored) {
        return version >= V10 || stored.values().containsKey(Setting.REDELIVER_AUTO.word())
                ? stored
                : stored.with(new SettingsEdit(Map.of(Setting.REDELIVER_AUTO, "no")));
    }

    /// Returns the first version in which the log can contain this request. It allocates nothing,
    /// because every node asks for each command that it applies.
    public static int neededBy(StoreRequest request) {
        return switch (request) {
            case Command.Put put -> Math.max(neededBy(put.expiry()), neededBy(put.condition()));
            case Command.Delete delete -> neededBy(delete.condition());
            case Command.Edit edit -> neededBy(edit.condition());
            case Upload.Finish finish -> Math.max(V4, neededBy(finish.put()));
            case Once once -> Math.max(V5, neededBy(once.command()));
            case Command.Expire expire -> neededBy(expire.expiry());
            case Command.AnyCall any -> any.storeCall().firstVersion();
            case Read.AnyQuery query -> query.storeCall().firstVersion();
            case Command.InDatabase(var _, var command) -> Math.max(V4, neededBy(command));
            case Read.InDatabase(var _, var read) -> Math.max(V4, neededBy(read));
            case Command.Batch(var commands) -> neededByAll(commands);
            case Command.Transaction(var watches, var steps) ->
                Math.max(neededByWatches(watches), neededByAll(steps));
            case Read.Unchanged(var watch) -> watch.since() == null ? V4 : V7;
            case Command.Rename _, Command.Copy _ -> V1;
            case Command.Clear _, Read.Get _, Read.GetMany _, Read.Count _, Read.Size _ -> V1;
            case Command.Join join -> join.standby() ? V6 : V1;
            case Command.Place _ -> V6;
            case Command.Remove _, Command.Move _, Command.SetVoters _ -> V1;
            case Command.Transfer _, Command.Upgrade _, Read.Scan _ -> V1;
            case Command.SetLeaseReads _ -> V3;
            case Command.SetSecurity _, Command.SetScripts _, Command.Program _ -> V4;
            case Upload.Piece _, Read.Describe _ -> V4;
            case Read.Program _, Read.ScanDatabase _ -> V4;
            case Txn _, LeaseEdit _, KeepHistory _, Adopt _, Read.Fetch _ -> V5;
            case RangeRead _, ChangesRead _ -> V5;
            case Sequence _, Read.Inspect _ -> V8;
            case Read.Measure _ -> V10;
            case Command.StopProgram _, ScriptEdit _, NoteEdit _ -> V5;
            case SettingsEdit(var values) ->
                values.keySet().stream().mapToInt(Setting::firstVersion).max().orElse(V5);
        };
    }

    private static int neededByAll(List<? extends StoreRequest> requests) {
        int version = V1;
        for (int i = 0; i < requests.size(); i++)
            version = Math.max(version, neededBy(requests.get(i)));
        return version;
    }

    private static int neededByWatches(List<Watch> watches) {
        for (int i = 0; i < watches.size(); i++)
            if (watches.get(i).since() != null) return V7;
        return V1;
    }

    private static int neededBy(Condition condition) {
        return condition instanceof Condition.Vacant ? V8 : V1;
    }

    private static int neededBy(Expiry expiry) {
        boolean isFar = switch (expiry) {
            case Expiry.Never _, Expiry.Keep _ -> false;
            case Expiry.At(long millis) -> millis > Limits.EXPIRY_MILLIS_MAX;
            case Expiry.In(long millis) -> millis > Limits.EXPIRY_MILLIS_MAX;
        };
        return isFar ? V4 : V1;
    }

    /// Whether backups without encryption have the keys of the CAs. The release before version 10
    /// needs them for a restore, and a cluster may still go back to it.
    public static boolean backsUpCaKeys(int version) {
        return version < V10;
    }
}
