package org.bellwether.cli.keys;

import io.avaje.json.JsonException;
import io.avaje.json.JsonReader;
import io.avaje.json.stream.JsonStream;
import java.util.Base64;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.Printable;
import org.bellwether.frontend.json.JsonValues;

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
                                lines.append(Printable.json(in.readRaw()));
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
                    line.append(name.endsWith("_b64")
                            ? Printable.line(Base64.getDecoder().decode(text))
                            : Printable.line(text));
                }
                default -> in.skipValue();
            }
        }
        in.endObject();
    }
}
