package org.bellwether.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.avaje.json.JsonException;
import io.avaje.json.JsonReader;
import io.avaje.json.stream.JsonStream;
import java.util.Base64;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.server.json.JsonValues;

/// One page of keys as `bell list` prints it.
///
/// @param next cursor of the next page; empty for the last one
record KeyPage(String lines, int keys, String next) {
    private static final JsonStream JSON = JsonStream.builder().build();

    /// @param asJson whether to print the objects of the answer
    static KeyPage parse(byte[] answer, boolean asJson) {
        var lines = new StringBuilder();
        int keys = 0;
        String next = "";
        try (var in = JSON.reader(answer)) {
            in.beginObject();
            while (in.hasNextField()) {
                switch (in.nextField()) {
                    case "items" -> {
                        in.beginArray();
                        for (; in.hasNextElement(); keys++) {
                            if (asJson)
                                lines.append(in.readRaw());
                            else
                                appendLine(lines, in);
                            lines.append('\n');
                        }
                        in.endArray();
                    }
                    case "next" -> next = JsonValues.readString(in);
                    default -> in.skipValue();
                }
            }
            in.endObject();
            return new KeyPage(lines.toString(), keys, next);
        } catch (JsonException | IllegalArgumentException | IllegalStateException garbled) {
            throw new Failure(Exit.UNAVAILABLE,
                    "not the answer of a Bellwether node: " + garbled.getMessage());
        }
    }

    /// Appends the key, and the value if there is one.
    private static void appendLine(StringBuilder line, JsonReader in) {
        in.beginObject();
        while (in.hasNextField()) {
            var name = in.nextField();
            switch (name) {
                case "key", "value", "key_b64", "value_b64" -> {
                    if (name.startsWith("value")) line.append('\t');
                    var text = JsonValues.readString(in);
                    if (name.endsWith("_b64"))
                        appendBytes(line, Base64.getDecoder().decode(text));
                    else
                        appendText(line, text);
                }
                default -> in.skipValue();
            }
        }
        in.endObject();
    }

    private static void appendText(StringBuilder line, String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isISOControl(c))
                appendBytes(line, Character.toString(c).getBytes(UTF_8));
            else
                line.append(c);
        }
    }

    /// Returns a key as a listing prints it.
    static String printable(String key) {
        var line = new StringBuilder();
        appendText(line, key);
        return line.toString();
    }

    /// Escapes everything except printable ASCII. Control characters would break lines, and could change the terminal.
    private static void appendBytes(StringBuilder line, byte[] bytes) {
        for (byte each : bytes) {
            if (each >= ' ' && each < 0x7f) {
                line.append((char) each);
            } else {
                line.append("\\x").append(Character.forDigit(each >> 4 & 0xf, 16))
                        .append(Character.forDigit(each & 0xf, 16));
            }
        }
    }
}
