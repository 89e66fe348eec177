package org.bellwether.frontend;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.RedisSignature;
import org.bellwether.request.RulesVersion;

/// A feature that a cluster has only after `bell upgrade`, if an earlier release has created it. Front ends
/// ask for these, and only this class knows which version of the rules brings each.
public enum Capability {
    /// A request or a transaction can be larger than one log entry.
    LARGE_REQUESTS,
    /// Writes and transactions can contain every Redis command and option of this release.
    ALL_COMMANDS,
    /// The leader runs scripts in order with other writes. They can run long, and can be stopped.
    SCRIPTS_AS_WRITES,
    /// Loaded scripts and functions are stored with the keys.
    STORED_SCRIPTS,
    /// The log carries the messages that a script or a transaction publishes.
    LOGGED_MESSAGES,
    /// Settings and notes are stored for the whole cluster.
    CLUSTER_SETTINGS,
    /// Permissions can name single commands, and any pattern of keys.
    DETAILED_PERMISSIONS,
    /// Keys can share a time to live.
    LEASES,
    /// Nodes report on request when they have applied a write.
    APPLIED_REPORTS,
    /// A node can join as a standby.
    STANDBYS,
    /// Each prefix has a history of its own.
    SEPARATE_HISTORIES,
    /// A watch notices a key that was created and deleted again.
    STRICT_WATCHES,
    /// A transaction can list keys.
    SCANS_IN_TRANSACTIONS,
    /// The reads and writes of a connection can share a commit.
    SEQUENCES,
    /// The leader can describe a string, or refuse to replace it, without returning it.
    INSPECTION,
    /// A push cancels the kept element that its connection has popped.
    PUSH_BACK,
    /// The leader can measure a collection.
    MEASUREMENT;

    public boolean isIn(KeyValueStore cluster) {
        return switch (this) {
            // Version 5.
            case LARGE_REQUESTS, ALL_COMMANDS, SCRIPTS_AS_WRITES, STORED_SCRIPTS, LOGGED_MESSAGES,
                    CLUSTER_SETTINGS, DETAILED_PERMISSIONS, LEASES ->
                cluster.executesOnLeader();
            case APPLIED_REPORTS, STANDBYS, SEPARATE_HISTORIES ->
                cluster.cluster().rules().version() >= RulesVersion.V6;
            case STRICT_WATCHES, SCANS_IN_TRANSACTIONS ->
                cluster.cluster().rules().version() >= RulesVersion.V7;
            case SEQUENCES, INSPECTION, PUSH_BACK ->
                cluster.cluster().rules().version() >= RulesVersion.V8;
            case MEASUREMENT -> cluster.cluster().rules().version() >= RulesVersion.V10;
        };
    }

    /// Whether the cluster's transactions can contain this Redis command with these options.
    public static boolean hasCommand(KeyValueStore cluster, RedisSignature command,
            List<Bytes> arguments) {
        return ALL_COMMANDS.isIn(cluster) || command.firstVersion(arguments) <= RulesVersion.V4;
    }
}
