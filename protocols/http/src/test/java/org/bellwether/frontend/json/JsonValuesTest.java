package org.bellwether.frontend.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.bellwether.http.exchange.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonValuesTest {
    private static final List<String> PIECES = List.of("a", "\\", "\"", "\n", "\u0001", "ä", "€",
            "\uD83D\uDE00", "/", "u", "}", ",");

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4_096, 32_767, 32_768, 50_001, 1_000_000})
    void readsWhatANodeWrites_withStringsOfAnyLength(int pieces) {
        var random = new Random(pieces);
        var made = new StringBuilder();
        for (int i = 0; i < pieces; i++)
            made.append(PIECES.get(random.nextInt(PIECES.size())));
        var text = made.toString();
        var json = new JsonObject().with("text", text).with("list", List.of(text + "\\", "\""))
                .with("inner", new JsonObject().with("text", text)).with("last", 7);
        assertEquals(Map.of("text", text, "list", List.of(text + "\\", "\""), "inner",
                Map.of("text", text), "last", 7L), JsonValues.parseObject(json.bytes()));
    }

    @Test
    void readsEveryKindOfValue() {
        var json = " { \"all\" : [ null, true, false, -1.5, 9007199254740993, \"\\u00e4\\/\", [], {} ] } ";
        assertEquals(Map.of("all", Arrays.asList(null, true, false, -1.5, 9007199254740993L, "ä/",
                List.of(), Map.of())), JsonValues.parseObject(json.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "7", "<html>", "{", "{\"a\":", "{\"a\":\"b", "{\"a\":\"b\\",
            "{\"a\":\"\\x\"}", "{\"a\":\"\\u12\"}", "{\"a\":\"\\uzzzz\"}", "{\"a\":[1,",
            "{\"a\":x}", "{a:1}", "{'a':1}", "{\"a\":1,}", "{\"a\":1e999}"})
    void refusesWhatIsNoJsonObject(String text) {
        assertThrows(IllegalArgumentException.class,
                () -> JsonValues.parseObject(text.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}{}", "{} x", "{\"a\":{\"b\":null,\"b\":1}}"})
    void refusesTextThatItWouldIgnore(String text) {
        assertThrows(JsonValues.AmbiguousJsonException.class,
                () -> JsonValues.parseObject(text.getBytes(UTF_8)));
    }

    @Test
    void refusesBytesThatAreNotUtf8() {
        assertThrows(IllegalArgumentException.class,
                () -> JsonValues.parseObject("{\"a\":\"Köln\"}".getBytes(ISO_8859_1)));
    }

    @Test
    void refusesHalfOfACharacter() {
        assertThrows(JsonValues.AmbiguousJsonException.class,
                () -> JsonValues.parseObject("{\"a\":[\"k\\udc00\"]}".getBytes(UTF_8)));
        assertEquals("\ud83d\ude00",
                JsonValues.parseObject("{\"a\":\"\\ud83d\\ude00\"}".getBytes(UTF_8)).get("a"));
    }

    @Test
    void writesOtherTypesAsText() {
        assertEquals("[null,1.5,\"NaN\",true,\"PT1S\",\"<=>\"]", JsonValues
                .write(Arrays.asList(null, 1.5, Double.NaN, true, Duration.ofSeconds(1), "<=>")));
    }

    @Test
    void refusesDeepNesting() {
        var deep = "{\"a\":" + "[".repeat(100_000) + "]".repeat(100_000) + "}";
        assertThrows(IllegalArgumentException.class,
                () -> JsonValues.parseObject(deep.getBytes(UTF_8)));
    }
}
