package org.bellwether.api;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/// Changes some [Settings] together. The response is [Result.Done]. It takes no revision.
public record SettingsEdit(Map<Setting, String> values) implements Command {
    /// @throws IllegalArgumentException if a value is not [valid][Setting#parse]
    public SettingsEdit {
        var parsed = new EnumMap<Setting, String>(Setting.class);
        values.forEach((setting, value) -> parsed.put(setting, setting.parse(value)));
        values = Collections.unmodifiableMap(parsed);
    }

    /// A full store must accept the change that makes room.
    @Override
    public boolean onlyRemoves() {
        return true;
    }
}
