package org.bellwether.frontend.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.ToNumberPolicy;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// Converts between JSON and maps, lists, strings, numbers, booleans and null.
///
/// It uses Gson's streams, because the class `Gson` accepts a repeated field, and writes unknown
/// types by reflection.
public final class JsonValues {
    private static final int DEPTH_MAX = 32;

    /// A part of the text would be ignored or changed. The message follows the text's name in a sentence, and
    /// has no value of a field.
    public static final class AmbiguousJsonException extends IllegalArgumentException {
        private AmbiguousJsonException(String message) {
            super(message);
        }
    }

    private JsonValues() {}

    /// Returns the fields in their order. A number is a `Long` if it can be, and else a `Double`.
    ///
    /// @throws IllegalArgumentException if the text is not one JSON object in UTF-8
    public static Map<String, @Nullable Object> parseObject(byte[] text) {
        var in = new JsonReader(
                new InputStreamReader(new ByteArrayInputStream(text), UTF_8.newDecoder()));
        in.setNestingLimit(DEPTH_MAX);
        try {
            var fields = readObject(in);
            if (!isAtEnd(in)) throw new AmbiguousJsonException("has text behind its JSON object");
            return fields;
        } catch (IOException | IllegalStateException malformed) {
            // Gson's message is advice for programmers.
            throw new IllegalArgumentException("malformed JSON", malformed);
        }
    }

    private static boolean isAtEnd(JsonReader in) {
        try {
            return in.peek() == JsonToken.END_DOCUMENT;
        } catch (IOException moreText) {
            return false;
        }
    }

    private static Map<String, @Nullable Object> readObject(JsonReader in) throws IOException {
        var fields = new LinkedHashMap<String, @Nullable Object>();
        for (in.beginObject(); in.hasNext();) {
            var name = in.nextName();
            if (fields.containsKey(name))
                throw new AmbiguousJsonException("has the field '" + Bytes.utf8(name) + "' twice");
            fields.put(name, read(in));
        }
        in.endObject();
        return fields;
    }

    private static @Nullable Object read(JsonReader in) throws IOException {
        return switch (in.peek()) {
            case BEGIN_OBJECT -> readObject(in);
            case BEGIN_ARRAY -> {
                var elements = new ArrayList<@Nullable Object>();
                for (in.beginArray(); in.hasNext();)
                    elements.add(read(in));
                in.endArray();
                yield elements;
            }
            case STRING -> requireWhole(in.nextString());
            case NUMBER -> ToNumberPolicy.LONG_OR_DOUBLE.readNumber(in);
            case BOOLEAN -> in.nextBoolean();
            default -> {
                in.nextNull();
                yield null;
            }
        };
    }

    /// An escape can name half of a character, which would be stored as `?`.
    private static String requireWhole(String text) {
        if (text.codePoints().anyMatch(each -> Character.getType(each) == Character.SURROGATE))
            throw new AmbiguousJsonException("has a string with half of a surrogate pair");
        return text;
    }

    /// Returns JSON on one line. A value of any other type is written as its text.
    public static String write(Object value) {
        return write(value, "");
    }

    /// @param indent for each level; empty for one line
    public static String write(Object value, String indent) {
        var text = new StringWriter();
        var out = new JsonWriter(text);
        out.setIndent(indent);
        try {
            writeTo(out, value);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return text.toString();
    }

    private static void writeTo(JsonWriter out, @Nullable Object value) throws IOException {
        switch (value) {
            case null -> out.nullValue();
            case String text -> out.value(text);
            // JSON has no number for NaN and the infinities.
            case Number number when Double.isFinite(number.doubleValue()) -> out.value(number);
            case Boolean flag -> out.value(flag);
            case Map<?, ?> fields -> {
                out.beginObject();
                for (var field : fields.entrySet())
                    writeTo(out.name(String.valueOf(field.getKey())), field.getValue());
                out.endObject();
            }
            case Collection<?> elements -> {
                out.beginArray();
                for (var each : elements)
                    writeTo(out, each);
                out.endArray();
            }
            default -> out.value(value.toString());
        }
    }
}
