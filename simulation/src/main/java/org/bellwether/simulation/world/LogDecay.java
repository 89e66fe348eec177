package org.bellwether.simulation.world;

import java.util.Arrays;
import java.util.Objects;

/// Corrupts a stopped node's log in a way that no crash could, so that its next start must refuse it.
public final class LogDecay {
    private static final String BALLOT = "ballot";
    /// The distance between the two copies of the ballot.
    private static final int BALLOT_COPY_BYTES = 4096;
    /// Within the checksummed header of each file.
    private static final int HEADER_BYTE = 20;

    private LogDecay() {}

    public static void corrupt(SimulatedDisk disk, Chance chance) {
        var files = disk.copy();
        var segments = files.keySet().stream().filter(name -> name.matches("log-\\d+.*")).sorted()
                .toList();
        // Corruption to a segment is harmless if an unfinished truncation or restart deletes it anyway.
        var name = chance.percent(30) || segments.isEmpty() ? BALLOT : segments.getLast();
        var bytes = Objects.requireNonNull(files.get(name));
        switch (chance.below(3)) {
            case 0 -> files.remove(name);
            case 1 -> files.put(name, Arrays.copyOf(bytes, chance.below(bytes.length)));
            default -> {
                bytes[HEADER_BYTE] ^= 1;
                if (name.equals(BALLOT)) bytes[BALLOT_COPY_BYTES + HEADER_BYTE] ^= 1;
            }
        }
        disk.restore(files);
    }
}
