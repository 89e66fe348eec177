package org.bellwether.server.http.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.avaje.json.JsonWriter;
import io.avaje.json.stream.JsonStream;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Member;
import org.bellwether.api.Result;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// A JSON object. The fields keep the order in which they were added.
public final class JsonObject {
    private static final JsonStream STREAM = JsonStream.builder().build();

    private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

    /// Returns the fields that a node has in every response that lists nodes.
    ///
    /// @param role null to leave it out
    public static JsonObject of(Member member, @Nullable String role) {
        var addresses = new JsonObject().with("http", member.http()).with("peer", member.peer())
                .withPresent("resp", member.resp().standalone())
                .withPresent("resp_cluster", member.resp().cluster());
        return new JsonObject().with("id", member.id()).with("name", member.name())
                .withPresent("role", role).with("voter", member.voter())
                .with("addresses", addresses);
    }

    /// Returns the fields of one key.
    ///
    /// @param withValue whether to include the value itself
    public static JsonObject of(Bytes key, Versioned found, boolean withValue) {
        var object = new JsonObject().withBytes("key", key);
        if (withValue) object.withBytes("value", found.value());
        return object.with("revision", found.modified().number())
                .with("create_revision", found.created().number()).with("version", found.version())
                .withPresent("expires",
                        found.expires() == Versioned.NEVER ? null : found.expires());
    }

    /// Returns the fields of a key whose value is too long for JSON.
    public static JsonObject ofLongValue(Bytes key, Result.Described value) {
        return of(key, value.history(), false).with("value_bytes", value.bytes());
    }

    /// Adds the field as text if the bytes are UTF-8, else as `<name>_b64`.
    public JsonObject withBytes(String name, Bytes bytes) {
        try {
            return with(name, UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.array())).toString());
        } catch (CharacterCodingException binary) {
            return with(name + "_b64", Base64.getEncoder().encodeToString(bytes.array()));
        }
    }

    /// @param value a number, a boolean, an object, a list of values, or null; anything else is written as text
    public JsonObject with(String name, @Nullable Object value) {
        fields.put(name, value);
        return this;
    }

    /// Leaves the field out if the value is null.
    public JsonObject withPresent(String name, @Nullable Object value) {
        return value == null ? this : with(name, value);
    }

    /// Returns the response of a successful request.
    public Reply reply() {
        return new Reply(HttpResponseStatus.OK, Reply.JSON, bytes());
    }

    public byte[] bytes() {
        var bytes = new ByteArrayOutputStream(256);
        try (var writer = STREAM.writer(bytes)) {
            writer.serializeNulls(true);
            write(this, writer);
        }
        return bytes.toByteArray();
    }

    private static void write(@Nullable Object value, JsonWriter json) {
        switch (value) {
            case null -> json.nullValue();
            case JsonObject object -> {
                json.beginObject();
                object.fields.forEach((name, field) -> {
                    json.name(name);
                    write(field, json);
                });
                json.endObject();
            }
            case List<?> list -> {
                json.beginArray();
                for (var each : list)
                    write(each, json);
                json.endArray();
            }
            case Number _, Boolean _ -> json.jsonValue(value);
            default -> json.value(value.toString());
        }
    }
}
