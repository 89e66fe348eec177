package org.bellwether.resp.session;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.bellwether.resp.config.SaveRule;
import org.bellwether.resp.session.SavePace.Backlog;
import org.bellwether.resp.session.SavePace.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SavePaceTest {
    private static final Backlog DUE = new Backlog(ofSeconds(60), 1, ZERO);

    private final SavePace pace = new SavePace(List.of(new SaveRule(60, 1)));

    @ParameterizedTest
    @CsvSource({"3599, 99, WAIT", "3600, 1, SAVE", "9000, 0, WAIT", "300, 100, SAVE",
            "59, 10000, WAIT", "60, 10000, SAVE", "0, 9223372036854775807, SAVE"})
    void theDefaultRulesAreThoseOfRedis(long age, long changes, Step step) {
        assertEquals(step, new SavePace(SaveRule.DEFAULTS).next(ZERO,
                new Backlog(ofSeconds(age), changes, ZERO)));
    }

    @Test
    void savesTakeATenthOfTheTime_andAFileThatIsTooLateGoes() {
        pace.onSaveEnded(ZERO, ofSeconds(20), true);
        assertEquals(Step.WAIT, pace.next(ofSeconds(79), new Backlog(ofSeconds(59), 1, ZERO)));
        assertEquals(Step.WAIT, pace.next(ofSeconds(139), DUE));
        assertEquals(Step.WITHDRAW, pace.next(ofSeconds(140), DUE));
        assertEquals(Step.WITHDRAW, pace.next(ofSeconds(199), DUE));
        assertEquals(Step.SAVE, pace.next(ofSeconds(200), DUE));
    }

    @Test
    void aFailedSaveWithdrawsOnlyAFileThatIsDue_andIsRepeated() {
        pace.onSaveEnded(ZERO, ZERO, false);
        assertEquals(Step.WAIT, pace.next(ofSeconds(1), new Backlog(ofSeconds(1), 1, ZERO)));
        assertEquals(Step.WITHDRAW, pace.next(ofSeconds(2), DUE));
        assertEquals(Step.SAVE, pace.next(ofSeconds(10), DUE));
    }

    @Test
    void anIsolatedNodeSavesNothing_andWithdrawsItsFileAlthoughItSeesNoChange() {
        assertEquals(Step.WAIT,
                pace.next(ofSeconds(5), new Backlog(ofSeconds(60), 1, ofSeconds(5))));
        assertEquals(Step.WITHDRAW,
                pace.next(ofSeconds(61), new Backlog(ofSeconds(99), 0, ofSeconds(61))));
    }
}
