package org.bellwether.machine.rows;

import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.Settings;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;

/// Encodes [Settings] for the catalog and for mutations; see `docs/formats.md`.
public final class SettingsFields {
    private SettingsFields() {}

    public static Bytes encode(Settings settings) {
        var out = new FieldWriter(64).i32(settings.values().size());
        settings.values().forEach((name, value) -> out.text(name).text(value));
        return Bytes.wrap(out.toBytes());
    }

    /// @throws IllegalArgumentException if the bytes are malformed
    public static Settings decode(Bytes encoded) {
        var in = new FieldReader(encoded.array());
        var values = new TreeMap<String, String>();
        for (var each : in.list(4, "settings", () -> Map.entry(in.text(), in.text())))
            values.put(each.getKey(), each.getValue());
        in.end("the settings");
        return new Settings(values);
    }
}
