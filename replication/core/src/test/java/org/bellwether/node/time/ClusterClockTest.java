package org.bellwether.node.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.bellwether.storage.Stamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
    private static final long NANOS = 1_000_000;
    private static final long START = 1_700_000_000_000L;
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;

    private final AtomicLong wall = new AtomicLong(START);
    private final ClusterClock clock = new ClusterClock(wall::get);
    private long millis = 5;

    private void pass(long passed) {
        millis += passed;
        wall.addAndGet(passed);
    }

    /// A time from before version 4 of the rules.
    private static Stamp old(long elapsedMillis) {
        return new Stamp(elapsedMillis, 0);
    }

    private Stamp stamp() {
        return clock.stamp(millis * NANOS);
    }

    private long now() {
        return clock.now(millis * NANOS).elapsedMillis();
    }

    @Test
    void clockStartsAtTheWallClockIfTheLogHasNoTime() {
        assertEquals(START, now());
        pass(MINUTE);
        assertEquals(START + MINUTE, now());
    }

    @ParameterizedTest
    @ValueSource(longs = {-HOUR, HOUR, 365 * 24 * HOUR, Long.MAX_VALUE / 4})
    void clockFollowsAJumpOfTheWallClockByOneSixteenthOfRealTime(long jump) {
        now();
        wall.addAndGet(jump);
        assertEquals(START, now(), "the jump itself has no effect");
        for (int i = 0; i < 60; i++) {
            pass(1000);
            now();
        }
        long slewed = jump < 0 ? -MINUTE / 16 : MINUTE / 16;
        assertEquals(START + MINUTE + slewed, now());
    }

    @Test
    void clockStopsSlewingAtTheWallClock() {
        now();
        wall.addAndGet(HOUR);
        pass(16 * HOUR);
        assertEquals(wall.get(), now());
        pass(HOUR);
        assertEquals(wall.get(), now());
    }

    /// The new leader's wall clock may be an hour off. Its cluster time is the last logged time
    /// plus the time since it applied that entry.
    @ParameterizedTest
    @ValueSource(longs = {-HOUR, 0, HOUR})
    void newLeaderContinuesFromTheLastLoggedTime(long wallClockError) {
        wall.addAndGet(wallClockError);
        clock.applied(old(START - 100), false, millis * NANOS);
        pass(MINUTE);
        long expected = START - 100 + MINUTE;
        assertTrue(Math.abs(now() - expected) <= MINUTE / 16, "off by " + (now() - expected));
    }

    @Test
    void followerAdoptsTheLeadersTime() {
        clock.applied(old(START), false, millis * NANOS);
        pass(MINUTE);
        now();
        clock.applied(old(START + 100), false, millis * NANOS);
        assertEquals(START + 100, now(), "the leader's clock is slower");
    }

    /// A leader whose clock is behind may log the last time of its predecessor again. If a follower
    /// ignored that, its clock would be ahead, and keys would expire early once it leads (seed
    /// 16162 of the simulation).
    @Test
    void followerAdoptsARepeatedTime() {
        clock.applied(old(START), false, millis * NANOS);
        pass(MINUTE);
        now();
        clock.applied(old(START), false, millis * NANOS);
        assertEquals(START, now());
    }

    @Test
    void leaderIsNotSetBackByItsOwnEntries() {
        long logged = now();
        pass(50);
        clock.applied(old(logged), true, millis * NANOS);
        assertEquals(START + 50, now());
        clock.applied(old(START + HOUR), true, millis * NANOS);
        assertEquals(START + HOUR, now(), "the clock is never behind the log");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void clockNeverGoesBackIfTheWallClockJumps(long seed) {
        var random = new SplittableRandom(seed);
        long last = 0;
        for (int i = 0; i < 10_000; i++) {
            millis += random.nextInt(100);
            wall.set(random.nextInt(10) == 0 ? random.nextLong() : wall.get() + 50);
            long next = now();
            assertTrue(next >= last, "seed " + seed + ": from " + last + " to " + next);
            last = next;
            if (random.nextInt(3) == 0) clock.applied(old(last), true, millis * NANOS);
        }
    }

    // Version 4 of the rules.

    @Test
    void dateFollowsTheLeadersWallClockAndElapsedTimeDoesNot() {
        clock.applied(new Stamp(START, START), true, millis * NANOS);
        pass(MINUTE);
        assertEquals(new Stamp(START + MINUTE, START + MINUTE), stamp());
        wall.addAndGet(HOUR);
        assertEquals(new Stamp(START + MINUTE, START + MINUTE + HOUR), stamp());
        wall.addAndGet(-2 * HOUR);
        assertEquals(new Stamp(START + MINUTE, START + MINUTE - HOUR), stamp());
        wall.addAndGet(HOUR - 50);
        assertEquals(new Stamp(START + MINUTE, START + MINUTE), stamp(), "no jump");
    }

    @Test
    void downtimeCountsAsTheWallClockShowsIt() {
        wall.addAndGet(HOUR);
        clock.applied(new Stamp(5_000, START), false, millis * NANOS);
        assertEquals(new Stamp(5_000 + HOUR, START + HOUR), stamp());
        wall.addAndGet(-10 * HOUR);
        clock.applied(new Stamp(6_000, START + 1_000), false, millis * NANOS);
        assertEquals(new Stamp(6_000, wall.get()), stamp(),
                "a wall clock that was set back counts as no time");
    }

    /// The log is the same as after a downtime of that length.
    @ParameterizedTest
    @ValueSource(longs = {0, 74, 100, 101, HOUR})
    void restartCountsAtMostATenthOfASecondOfDriftAsDowntime(long drift) {
        clock.applied(new Stamp(5_000, START), true, millis * NANOS);
        wall.addAndGet(drift);
        var restarted = new ClusterClock(wall::get);
        restarted.applied(stamp(), false, millis * NANOS);
        assertEquals(new Stamp(5_000 + (drift <= 100 ? drift : 0), START + drift),
                restarted.stamp(millis * NANOS));
    }

    /// A node with a wrong wall clock must not end durations early when it leads.
    @Test
    void leadersTimeReplacesTheEstimateOfTheWallClock() {
        wall.addAndGet(HOUR);
        clock.applied(new Stamp(START, START), false, millis * NANOS);
        assertEquals(START + HOUR, now());
        clock.heard(START + 10, millis * NANOS);
        assertEquals(START + 10, now());
        pass(MINUTE);
        clock.applied(new Stamp(START + 20, START + 20), false, millis * NANOS);
        assertEquals(START + 10 + MINUTE, now(), "an entry that arrives late sets nothing back");
    }

    /// A node that starts with a wall clock that is ahead may lead too briefly to tell the others its time. If their clocks
    /// waited for its entries' time, no key would expire until then (seed 2612265607 of the simulation).
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clockRunsOnFromAnEntryThatIsAheadOfIt(boolean own) {
        clock.heard(START, millis * NANOS);
        clock.applied(new Stamp(START + HOUR, START), own, millis * NANOS);
        pass(MINUTE);
        assertEquals(new Stamp(START + HOUR + MINUTE, START + MINUTE), stamp());
    }

    @ParameterizedTest
    @CsvSource({"10, 10", "-3600000, 0", "3600000, 60000"})
    void clockThatRanAheadOfAnUnheardLeaderGoesBack_butNotBehindItsEntry(long wallSinceEntry,
            long expectedSinceEntry) {
        clock.heard(START + MINUTE, millis * NANOS);
        wall.set(START + wallSinceEntry);
        clock.applied(new Stamp(START, START), false, millis * NANOS);
        clock.limitByLastEntry(millis * NANOS);
        assertEquals(START + expectedSinceEntry, now());
    }

    @Test
    void clockRunsOnFromTheLogIfTheLeaderIsBehindIt() {
        clock.applied(new Stamp(START + HOUR, START), false, millis * NANOS);
        clock.heard(START, millis * NANOS);
        pass(MINUTE);
        assertEquals(START + HOUR + MINUTE, now());
    }
}
