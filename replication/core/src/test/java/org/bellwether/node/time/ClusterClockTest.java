package org.bellwether.node.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.SplittableRandom;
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
    private static final long DAY = 24 * HOUR;
    private static final long DECADES = 50 * 365 * DAY;

    private boolean hasEntryUnderWay;
    private ClusterClock clock = new ClusterClock(() -> hasEntryUnderWay);
    private Stamp logged = new Stamp(START, START);
    private long trueMillis = START;
    private long nanos = 5 * NANOS;
    private int voters = 3;

    private void pass(long millis) {
        nanos += millis * NANOS;
        trueMillis += millis;
    }

    private void restartAfter(long downtime) {
        pass(downtime);
        clock = new ClusterClock(() -> hasEntryUnderWay);
        clock.continueFrom(logged, nanos);
    }

    /// Logs an entry as the leader.
    ///
    /// @param errors of the clocks that answer; the first is the leader's
    private Stamp log(long... errors) {
        var clocks = Arrays.stream(errors).mapToObj(error -> ClockRange.at(trueMillis + error));
        var stamp = clock.decide(nanos, trueMillis + errors[0],
                ClockRange.ofMajority(clocks.toList(), voters));
        logged = Stamp.ofStored(stamp.elapsedMillis(), stamp.storedDate());
        clock.applied(logged, nanos);
        return logged;
    }

    private long elapsed() {
        return clock.now(nanos, trueMillis).elapsedMillis();
    }

    @ParameterizedTest
    @ValueSource(longs = {-DECADES, -HOUR, HOUR, DECADES})
    void oneWrongClockOfThreeChangesNothing(long error) {
        restartAfter(HOUR);
        assertEquals(new Stamp(START + HOUR, START + HOUR), log(error, 0, 0));
        pass(MINUTE);
        assertEquals(new Stamp(trueMillis, trueMillis), log(-error, 0), "a voter is down");
        assertEquals(new Stamp(trueMillis, trueMillis), log(error), "no majority answers");
    }

    @Test
    void firstDateOfAClusterNeedsNoConfirmation() {
        clock.applied(logged, nanos);
        assertEquals(new Stamp(START, START), log(0));
    }

    @Test
    void dateFollowsTheMajorityAndElapsedTimeDoesNot() {
        restartAfter(0);
        log(0, 0, 0);
        assertEquals(new Stamp(START, START), log(50, 50, 50), "no step");
        assertEquals(new Stamp(START, START + HOUR), log(0, HOUR, HOUR));
        assertEquals(START - HOUR, log(-HOUR, 0, -HOUR).dateMillis());
        assertEquals(START, logged.elapsedMillis());
    }

    @Test
    void downtimeCountsOnceAMajorityAgrees() {
        restartAfter(HOUR);
        assertEquals(START, log(-DECADES, 0).elapsedMillis());
        assertTrue(logged.doubt().isUnconfirmed());
        clock.deadlineSet(START + MINUTE);
        pass(MINUTE);
        assertEquals(START + MINUTE, log(-DECADES, 0).elapsedMillis());

        assertEquals(new Stamp(trueMillis, trueMillis), log(-DECADES, 0, 0));
    }

    @Test
    void lateDowntimeDoesNotShortenANewTtl() {
        restartAfter(HOUR);
        log(-DECADES, 0);
        clock.deadlineSet(START + MINUTE);

        assertEquals(new Stamp(START, trueMillis), log(-DECADES, 0, 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateDowntimeWaitsBrieflyForAnEntryThatMaySetATtl(boolean staysBusy) {
        restartAfter(HOUR);
        log(-DECADES, 0);
        hasEntryUnderWay = true;
        assertEquals(START, log(-DECADES, 0, 0).dateMillis());
        pass(MINUTE);
        hasEntryUnderWay = staysBusy;

        assertEquals(new Stamp(trueMillis - (staysBusy ? HOUR : 0), trueMillis),
                log(-DECADES, 0, 0));
    }

    @Test
    void clocksThatAreSecondsApartStillCountDowntime() {
        for (int days = 1; days <= 3; days++) {
            restartAfter(DAY);
            long lag = trueMillis - log(0, 3_000).elapsedMillis();
            assertTrue(lag >= 0 && lag <= days * 3_000L, "a lag of " + lag);
        }
    }

    @Test
    void lagOfAnUnconfirmedDateIsNoDowntime() {
        restartAfter(HOUR);
        log(-DECADES, 0);
        restartAfter(MINUTE);

        assertEquals(new Stamp(START, trueMillis), log(0, 0, 0));
    }

    @Test
    void followerOfALeaderThatLacksDowntimeDoesNotConfirmItsDate() {
        restartAfter(HOUR);
        clock.decide(nanos, trueMillis, ClockRange.at(trueMillis));
        clock.heard(START, nanos);

        assertTrue(log(0, -DECADES).doubt().isUnconfirmed());
        assertFalse(log(0, 0).doubt().isUnconfirmed());
    }

    @ParameterizedTest
    @ValueSource(longs = {-DECADES, -DAY, -MINUTE})
    void correctionOfASlowClockIsNoDowntime(long error) {
        voters = 1;
        for (long each : new long[]{error, error, 0}) {
            restartAfter(0);
            assertEquals(START, log(each).elapsedMillis());
        }
        assertEquals(new Stamp(START, START), logged);
        restartAfter(DAY);
        assertEquals(START + DAY, log(0).elapsedMillis());
    }

    @Test
    void correctionInSeveralStepsIsNoDowntime() {
        voters = 1;
        for (long error : new long[]{-DECADES, -DECADES / 2, -DECADES / 10, 0}) {
            restartAfter(0);
            assertEquals(START, log(error).elapsedMillis());
        }
    }

    @Test
    void secondFastBootAddsNoTime_andRealDowntimeStillCounts() {
        voters = 1;
        for (int boot = 0; boot < 3; boot++) {
            restartAfter(0);
            assertEquals(START + DECADES, log(DECADES).elapsedMillis());
            assertEquals(START, log(0).dateMillis());
        }
        restartAfter(HOUR);
        assertEquals(START + DECADES + HOUR, log(0).elapsedMillis());
    }

    @Test
    void elapsedTimeAdvancesWhateverFalseDowntimeItHas() {
        logged = new Stamp(START + 10 * DECADES, START);
        restartAfter(HOUR);
        log(0, 0);
        pass(MINUTE);
        assertEquals(new Stamp(START + 10 * DECADES + HOUR + MINUTE, trueMillis), log(0, 0));
    }

    /// The log is the same as after a downtime of that length.
    @ParameterizedTest
    @ValueSource(longs = {0, 74, 100, 101, HOUR})
    void restartCountsAtMostATenthOfASecondOfDriftAsDowntime(long drift) {
        restartAfter(0);
        log(0, 0);
        log(drift, drift);
        restartAfter(0);
        assertEquals(new Stamp(START + (drift <= 100 ? drift : 0), START + drift),
                log(drift, drift));
    }

    @Test
    void leadersTimeReplacesTheOwnEstimate() {
        restartAfter(HOUR);
        clock.decide(nanos, trueMillis, ClockRange.at(trueMillis));
        assertEquals(START + HOUR, elapsed());
        clock.heard(START + 10, nanos);
        pass(MINUTE);
        clock.applied(new Stamp(START + 20, START + 20), nanos);
        assertEquals(START + 10 + MINUTE, elapsed(),
                "an entry that arrives late sets nothing back");
    }

    /// Otherwise no key would expire until this clock has reached the entry's time.
    @Test
    void clockRunsOnFromAnEntryThatIsAheadOfIt() {
        clock.heard(START, nanos);
        clock.applied(new Stamp(START + HOUR, START), nanos);
        pass(MINUTE);
        assertEquals(new Stamp(START + HOUR + MINUTE, START + MINUTE), log(0, 0));
    }

    @ParameterizedTest
    @CsvSource({"10, 10", "-3600000, 0", "3600000, 60000"})
    void clockThatRanAheadOfAnUnheardLeaderGoesBack_butNotBehindItsEntry(long wallSinceEntry,
            long expectedSinceEntry) {
        clock.heard(START + MINUTE, nanos);
        clock.continueFrom(logged, nanos);
        assertEquals(START + expectedSinceEntry,
                log(wallSinceEntry, wallSinceEntry).elapsedMillis());
    }

    @Test
    void clockRunsOnFromTheLogIfTheLeaderIsBehindIt() {
        clock.continueFrom(new Stamp(START + HOUR, START), nanos);
        clock.heard(START, nanos);
        pass(MINUTE);
        assertEquals(START + HOUR + MINUTE, elapsed());
    }

    /// The wrong clock takes any value, and the third voter is often down.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void elapsedTimeNeverOutrunsTheTrueTimeWhileATtlRuns(long seed) {
        var random = new SplittableRandom(seed);
        restartAfter(0);
        long lagOfLiveKeys = 0;
        for (int i = 0; i < 10_000; i++) {
            long millis = random.nextLong(10_000, DAY);
            if (random.nextInt(3) == 0) restartAfter(millis);
            long error = random.nextLong(-DECADES, DECADES);
            var stamp = random.nextBoolean() ? log(error, 0) : log(error, 0, 0);
            long lag = trueMillis - stamp.elapsedMillis();
            assertTrue(lag >= lagOfLiveKeys && stamp.dateMillis() <= trueMillis, "seed " + seed);
            if (random.nextBoolean()) {
                clock.deadlineSet(Long.MAX_VALUE);
                lagOfLiveKeys = lag;
            }
        }
    }

    // Before cluster version 4.

    @Test
    void clockStartsAtTheWallClockIfTheLogHasNoTime() {
        assertEquals(START, elapsed());
        pass(MINUTE);
        assertEquals(START + MINUTE, elapsed());
    }

    @ParameterizedTest
    @ValueSource(longs = {-HOUR, HOUR, DECADES, Long.MAX_VALUE / 4})
    void clockFollowsAJumpOfTheWallClockByOneSixteenthOfRealTime(long jump) {
        elapsed();
        trueMillis += jump;
        assertEquals(START, elapsed(), "the jump itself has no effect");
        for (int i = 0; i < 60; i++) {
            pass(1000);
            elapsed();
        }
        assertEquals(START + MINUTE + Long.signum(jump) * MINUTE / 16, elapsed());
    }

    @Test
    void clockStopsSlewingAtTheWallClock() {
        elapsed();
        trueMillis += HOUR;
        pass(16 * HOUR);
        assertEquals(trueMillis, elapsed());
        pass(HOUR);
        assertEquals(trueMillis, elapsed());
    }

    @ParameterizedTest
    @ValueSource(longs = {-HOUR, 0, HOUR})
    void newLeaderContinuesFromTheLastLoggedTime(long wallClockError) {
        trueMillis += wallClockError;
        clock.continueFrom(new Stamp(START - 100, 0), nanos);
        pass(MINUTE);
        assertTrue(Math.abs(elapsed() - (START - 100 + MINUTE)) <= MINUTE / 16);
    }

    /// A leader whose clock is behind may log the last time of its predecessor again. If a follower
    /// ignored that, its clock would be ahead, and keys would expire early once it leads.
    @ParameterizedTest
    @ValueSource(longs = {0, 100})
    void followerAdoptsTheLeadersTime(long passedOnLeader) {
        clock.continueFrom(new Stamp(START, 0), nanos);
        pass(MINUTE);
        elapsed();
        clock.continueFrom(new Stamp(START + passedOnLeader, 0), nanos);
        assertEquals(START + passedOnLeader, elapsed());
    }

    @Test
    void leaderIsNotSetBackByItsOwnEntries() {
        long first = elapsed();
        pass(50);
        clock.applied(new Stamp(first, 0), nanos);
        assertEquals(START + 50, elapsed());
        clock.applied(new Stamp(START + HOUR, 0), nanos);
        assertEquals(START + HOUR, elapsed(), "the clock is never behind the log");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void clockNeverGoesBackIfTheWallClockJumps(long seed) {
        var random = new SplittableRandom(seed);
        long last = 0;
        for (int i = 0; i < 10_000; i++) {
            pass(random.nextInt(100));
            if (random.nextInt(10) == 0) trueMillis = ClusterClock.valid(random.nextLong());
            long next = elapsed();
            assertTrue(next >= last, "seed " + seed + ": from " + last + " to " + next);
            last = next;
            if (random.nextInt(3) == 0) clock.applied(new Stamp(last, 0), nanos);
        }
    }
}
