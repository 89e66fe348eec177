package org.bellwether.resp.statistics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.bellwether.api.Bytes;
import org.junit.jupiter.api.Test;

class FailingScriptsTest {
    private static final String EXCESS = "script of 60001 ms is over the limit of 60000";

    private long nanos;
    private final FailingScripts scripts = new FailingScripts(() -> nanos);

    private void fail(String key, Duration later) {
        nanos += later.toNanos();
        scripts.add(new FailingScripts.Use(Bytes.utf8("move"), 0, Bytes.utf8(key)), EXCESS);
    }

    private List<String> namedKeys() {
        return scripts.repeated().stream().map(each -> each.use().key().toUtf8()).toList();
    }

    @Test
    void scriptIsNamedFromItsSecondFailureOnAKey_untilItHasStoppedFailing() {
        fail("due", Duration.ZERO);
        fail("due", Duration.ofMillis(1));
        fail("stalled", Duration.ofSeconds(3));
        assertEquals(List.of(), namedKeys());
        fail("due", Duration.ofSeconds(3));
        assertEquals(List.of("due"), namedKeys());
        fail("stalled", FailingScripts.REMEMBERED.plusSeconds(1));
        assertEquals(List.of(), namedKeys());
    }

    @Test
    void singleFailuresOnManyKeysDisplaceNoScriptThatKeepsFailing() {
        fail("due", Duration.ZERO);
        fail("due", Duration.ofSeconds(3));
        for (int i = 0; i < 10 * FailingScripts.SCRIPTS_MAX; i++)
            fail("once" + i, Duration.ZERO);
        fail("once0", Duration.ofSeconds(3));
        assertEquals(List.of("due"), namedKeys());
    }
}
