package org.bellwether.contract.request;

import java.util.Map;
import org.bellwether.api.Command;
import org.bellwether.api.ExpectWatch;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Refusal;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.bellwether.api.SettingsEdit;
import org.jspecify.annotations.Nullable;

/// The versions of the rules by which commands change the state. Every program replays the entries
/// of all versions up to its newest one, so that a log has the same effect everywhere. It serves
/// clients only from the [#FLOOR] on. A new version comes into effect through a log entry, and a new
/// cluster starts with the newest.
///
/// All versions up to 10 are released, and never change. A new format of the log or of a row
/// belongs to version 11, which may change until it is released.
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
    /// Nodes tell each other whether their data is intact. Redelivery can undo a worker's move. Release
    /// 0.6.0 has this version.
    public static final int V9 = 9;
    /// `redeliver-auto` is on by default. A forward says when its clients were last seen, and a
    /// leader says when it has had no space for a worker's write. Backups that are not encrypted lack the
    /// keys of the CAs. The row of a large collection has its size, for quotas. Release 0.7.0 has this
    /// version.
    public static final int V10 = 10;
    /// The version of the next release. The membership has read replicas. The tables have
    /// feeds, and a listing prolongs the trial of a history.
    public static final int V11 = 11;
    /// The version of the previous release, and the oldest in which this program serves clients.
    public static final int FLOOR = V10;
    /// The newest version that this program applies.
    public static final int NEWEST = V11;

    private RulesVersion() {}

    /// Returns the settings in effect under a version, given those that are stored.
    public static Settings settingsIn(int version, Settings stored) {
        return version >= V10 || stored.values().containsKey(Setting.REDELIVER_AUTO.word())
                ? stored
                : stored.with(new SettingsEdit(Map.of(Setting.REDELIVER_AUTO, "no")));
    }

    /// Returns null unless the command needs a later version.
    public static @Nullable Refusal refusalOf(Command command, int version) {
        if (version >= V11) return null;
        var needing = command instanceof FeedEdit || command instanceof ExpectWatch
                ? "feeds"
                : command instanceof NumberedWrite ? "writes of the Java client" : null;
        return needing == null
                ? null
                : new Refusal.Conflict(needing + " need cluster version " + V11
                        + "; upgrade all nodes, and then run `bell upgrade`");
    }

    /// Whether backups without encryption have the keys of the CAs. Releases before version 10
    /// need them for a restore, and data below the floor may still go back to such a release.
    public static boolean backsUpCaKeys(int version) {
        return version < V10;
    }
}
