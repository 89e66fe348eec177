package org.bellwether.simulation;

import java.util.List;

/// The two folders of one machine: the log and the tables.
record NodeDisks(SimulatedDisk log, SimulatedDisk tables) {
    List<SimulatedDisk> both() {
        return List.of(log, tables);
    }

    boolean haveFailed() {
        return log.hasFailed() || tables.hasFailed();
    }

    void losePower() {
        log.losePower();
        tables.losePower();
    }

    void processDied() {
        log.processDied();
        tables.processDied();
    }

    void wipe() {
        log.wipe();
        tables.wipe();
    }

    /// [SimulatedDisk#fill]
    void fill(boolean unannounced, boolean copiesOnWrite) {
        log.fill(unannounced, copiesOnWrite);
        tables.fill(unannounced, copiesOnWrite);
    }

    void makeRoom() {
        log.makeRoom();
        tables.makeRoom();
    }

    void heal() {
        log.heal();
        tables.heal();
    }
}
