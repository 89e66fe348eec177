package org.bellwether.frontend.json;

import io.avaje.json.JsonException;
import io.avaje.json.JsonReader;
import io.avaje.json.stream.JsonStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads JSON whose strings may have any length.
///
/// The JSON library decodes strings of at most 32,767 characters, and has no option for more. Values, users and scripts
/// are longer. So the library only finds each string, and this class decodes it.
public final class JsonValues {
    private static final JsonStream STREAM = JsonStream.builder().build();
    private static final int DEPTH_MAX = 32;

    private final Consumer<String> onDuplicate;

    private JsonValues(Consumer<String> onDuplicate) {
        this.onDuplicate = onDuplicate;
    }

    /// Returns the fields in their order. Each is a string, a number, a boolean, a list, a map, or null.
    ///
    /// @throws IllegalArgumentException if the text is not a JSON object
    public static Map<String, @Nullable Object> parseObject(byte[] text) {
        return parseObject(text, _ -> {});
    }

    /// @param onDuplicate gets each name that an object repeats; unless it throws, the last one wins
    public static Map<String, @Nullable Object> parseObject(byte[] text,
            Consumer<String> onDuplicate) {
        try (var in = STREAM.reader(text)) {
            return new JsonValues(onDuplicate).readObject(in, 1);
        } catch (JsonException | IllegalStateException | IndexOutOfBoundsException garbled) {
            throw new IllegalArgumentException(garbled.getMessage(), garbled);
        }
    }

    private Map<String, @Nullable Object> readObject(JsonReader in, int depth) {
        var fields = new LinkedHashMap<String, @Nullable Object>();
        in.beginObject();
        while (in.hasNextField()) {
            var name = in.nextField();
            if (fields.containsKey(name)) onDuplicate.accept(name);
            fields.put(name, read(in, depth));
        }
        in.endObject();
        return fields;
    }

    private List<@Nullable Object> readArray(JsonReader in, int depth) {
        var elements = new ArrayList<@Nullable Object>();
        in.beginArray();
        while (in.hasNextElement())
            elements.add(read(in, depth));
        in.endArray();
        return elements;
    }

    private @Nullable Object read(JsonReader in, int depth) {
        if (depth > DEPTH_MAX)
            throw new IllegalArgumentException("JSON with more than " + DEPTH_MAX + " levels");
        if (in.isNullValue()) return null;
        return switch (in.currentToken()) {
            case BEGIN_OBJECT -> readObject(in, depth + 1);
            case BEGIN_ARRAY -> readArray(in, depth + 1);
            case STRING -> readString(in);
            case NUMBER -> readNumber(in);
            case BOOLEAN -> in.readBoolean();
            case NULL -> null;
        };
    }

    private static Number readNumber(JsonReader in) {
        var number = in.readDecimal();
        if (number.scale() == 0 && number.unscaledValue().bitLength() < Long.SIZE)
            return number.longValue();
        return number.doubleValue();
    }

    /// Replaces [JsonReader#readString].
    ///
    /// @throws IllegalArgumentException if the next value is not a valid string
    public static String readString(JsonReader in) {
        // The library includes the white space behind a value.
        var json = in.readRaw().strip();
        int end = json.length() - 1;
        if (end < 1 || json.charAt(0) != '"' || json.charAt(end) != '"')
            throw new IllegalArgumentException("a JSON string is expected");
        var text = new StringBuilder(end);
        for (int i = 1; i < end; i++) {
            char c = json.charAt(i);
            if (c != '\\') {
                text.append(c);
            } else if (json.charAt(++i) == 'u' && i + 4 < end) {
                text.append((char) HexFormat.fromHexDigits(json, i + 1, i + 5));
                i += 4;
            } else {
                text.append(unescape(json.charAt(i)));
            }
        }
        return text.toString();
    }

    private static char unescape(char letter) {
        return switch (letter) {
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case '"', '\\', '/' -> letter;
            default -> throw new IllegalArgumentException("a JSON string has an invalid escape");
        };
    }
}
