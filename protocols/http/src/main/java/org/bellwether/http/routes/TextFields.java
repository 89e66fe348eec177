package org.bellwether.http.routes;

import io.avaje.json.JsonException;
import io.avaje.json.stream.JsonStream;
import java.util.HashMap;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.http.exchange.BadRequest;

/// Reads the body of a request that is a JSON object of strings.
final class TextFields {
    private static final JsonStream STREAM = JsonStream.builder().build();

    private TextFields() {}

    /// @param body may be empty
    static Map<String, String> parse(Bytes body) {
        var texts = new HashMap<String, String>();
        if (body.isEmpty()) return texts;
        try (var json = STREAM.reader(body.array())) {
            json.beginObject();
            while (json.hasNextField())
                texts.put(json.nextField(), json.readString());
            json.endObject();
            return texts;
        } catch (JsonException | IllegalStateException | IllegalArgumentException malformed) {
            // Its message could contain a secret.
            throw BadRequest.of("the body is a JSON object with texts, or is empty");
        }
    }
}
