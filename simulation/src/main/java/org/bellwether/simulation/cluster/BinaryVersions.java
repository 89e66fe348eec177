package org.bellwether.simulation.cluster;

import org.bellwether.request.RulesVersion;
import org.bellwether.simulation.world.Chance;

/// The newest versions of the rules that the binaries of a run know.
///
/// @param first that of a founder's first process
/// @param last  that of all other processes
public record BinaryVersions(int first, int last) {
    public static final BinaryVersions NEWEST = new BinaryVersions(RulesVersion.NEWEST,
            RulesVersion.NEWEST);

    /// Of 20 runs, 7 upgrade from a released version, and 2 stay on one.
    public static BinaryVersions of(Chance chance) {
        return switch (chance.below(20)) {
            case 0 -> new BinaryVersions(RulesVersion.V3, RulesVersion.NEWEST);
            case 1, 2 -> new BinaryVersions(RulesVersion.V4, RulesVersion.NEWEST);
            case 3 -> new BinaryVersions(RulesVersion.V5, RulesVersion.NEWEST);
            case 4 -> new BinaryVersions(RulesVersion.V4, RulesVersion.V4);
            case 5 -> new BinaryVersions(RulesVersion.V5, RulesVersion.V5);
            case 6 -> new BinaryVersions(RulesVersion.V6, RulesVersion.NEWEST);
            case 7 -> new BinaryVersions(RulesVersion.V7, RulesVersion.NEWEST);
            case 8 -> new BinaryVersions(RulesVersion.V8, RulesVersion.NEWEST);
            default -> NEWEST;
        };
    }

    /// Whether the rules are upgraded once all founders have restarted.
    public boolean upgrades() {
        return first < last;
    }
}
