package org.bellwether.simulation;

import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.bellwether.log.Runway;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Synced;
import org.jspecify.annotations.Nullable;

/// The real runway behind a wrapper that breaks one of its rules.
abstract class BuggyRunway implements Runway {
    final Runway real;
    long newestIndex;

    private BuggyRunway(Runway real) {
        this.real = real;
    }

    static List<PlantedBug> all() {
        var lost = "forgot a synced entry|CorruptLogException";
        return List.of(
                new PlantedBug("flights share a block", FlightScenarios.POWER_LOSSES, lost,
                        with(BuggyRunway::sharesBlocks)),
                new PlantedBug("record claims a later flight", FlightScenarios.POWER_LOSSES, lost,
                        with(BuggyRunway::claimsLaterFlight)),
                new PlantedBug("ack behind a failed flight", FlightScenarios.FAILED_FLIGHTS, lost,
                        with(BuggyRunway::landsBehindFailure)));
    }

    private static Wiring with(UnaryOperator<Runway> bug) {
        return Wiring.REAL.withLogs(Wiring.PerNode.each(log -> BuggyLog.withRunways(log, bug)));
    }

    private static Runway sharesBlocks(Runway real) {
        return new BuggyRunway(real) {
            @Override
            public @Nullable Flight begin(List<Persist> groups, int lane, boolean isAlone) {
                return real.begin(groups, lane, true);
            }
        };
    }

    /// Takes the log for synced up to the flight that has ended last.
    private static Runway claimsLaterFlight(Runway real) {
        return new BuggyRunway(real) {
            @Override
            void sync(Flight flight) throws IOException {
                flight.sync();
                real.land(flight);
            }
        };
    }

    /// Overlooks the failure of a flight if there is one behind it.
    private static Runway landsBehindFailure(Runway real) {
        return new BuggyRunway(real) {
            @Override
            void sync(Flight flight) throws IOException {
                try {
                    flight.sync();
                } catch (IOException failed) {
                    if (flight.lastIndex() == newestIndex) throw failed;
                }
            }
        };
    }

    void sync(Flight flight) throws IOException {
        flight.sync();
    }

    @Override
    public @Nullable Flight begin(List<Persist> groups, int lane, boolean isAlone) {
        var flight = real.begin(groups, lane, isAlone);
        if (flight == null) return null;
        newestIndex = flight.lastIndex();
        return new Flight() {
            @Override
            public long lastIndex() {
                return flight.lastIndex();
            }

            @Override
            public int gapBytes() {
                return flight.gapBytes();
            }

            @Override
            public void write() throws IOException {
                flight.write();
            }

            @Override
            public void sync() throws IOException {
                BuggyRunway.this.sync(flight);
            }
        };
    }

    @Override
    public Synced land(Flight flight) {
        return real.land(flight);
    }

    @Override
    public void handBack(@Nullable Throwable failure) {
        real.handBack(failure);
    }
}
