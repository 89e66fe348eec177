package org.bellwether.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrefixListTest {
    private static SettingsEdit edit(String prefixes) {
        return new SettingsEdit(Map.of(Setting.REDELIVER_PREFIXES, prefixes));
    }

    private static List<String> stored(String prefixes) {
        return Settings.DEFAULT.with(edit(prefixes)).list(Setting.REDELIVER_PREFIXES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:, b", "a:,b", "a , b , c", "a; b", "a，b", "[\"a\"]", "[a b]", "[a:]",
            "(a b)", "{a b}", "'a' 'b'", "\"\"", "“a”", "`a`", "a\u00A0b", "a\u200B", "a # pages",
            "a // pages", "- a - b", "a | b", "a:|b:", "= a", "${QUEUE}", "^a:", "bull:*:wait"})
    void otherNotationsAreRefused(String text) {
        for (var setting : List.of(Setting.REDELIVER_PREFIXES, Setting.HISTORY_PREFIXES,
                Setting.MAXMEMORY_PREFIXES))
            assertThrows(IllegalArgumentException.class, () -> setting.parse(text));
        assertInstanceOf(Refusal.Malformed.class, Limits.DEFAULT.check(edit(text)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{bull}:", "queues:{default}", "queues:{", "{a}", "[app]:", "/", ":1:",
            "/registry/", "user#", "app|", "App\\Jobs", "$sys", "_kombu.", "größe:"})
    void usualPunctuationIsAPartOfAPrefix(String prefix) {
        assertEquals(prefix, Setting.REDELIVER_PREFIXES.parse(prefix + " " + prefix));
        assertNull(Limits.DEFAULT.check(edit(prefix)));
    }

    @Test
    void aRepeatedPrefixIsLiteral_alsoWhenItIsReadAndSetAgain() {
        var shown = Setting.REDELIVER_PREFIXES.parse("z a,b a,b");
        assertEquals(shown, Setting.REDELIVER_PREFIXES.parse(shown));
        assertNull(Limits.DEFAULT.check(edit(shown)));
        assertEquals(List.of("a,b", "z"), stored(shown));
    }

    @Test
    void valuesOfEarlierReleasesKeepTheirMeaning() {
        assertEquals(List.of("celery", "queue:,"), stored("queue:, celery"));
    }
}
