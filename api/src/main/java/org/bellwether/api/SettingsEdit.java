package org.bellwether.api;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Changes some [Settings] together. The response is [Result.Done]. It takes no revision.
public record SettingsEdit(Map<Setting, String> values) implements Command {
    /// Accepts ambiguous prefixes, so that the commands of earlier releases can be decoded. A store
    /// refuses them as [Refusal.Malformed].
    ///
    /// @throws IllegalArgumentException if a value is [invalid][Setting#parse] for another reason
    public SettingsEdit {
        var parsed = new EnumMap<Setting, String>(Setting.class);
        values.forEach((setting, value) -> parsed.put(setting, setting.normalize(value)));
        values = Collections.unmodifiableMap(parsed);
    }

    @Override
    public @Nullable Refusal check(Limits limits) {
        for (var each : values.entrySet()) {
            var problem = each.getKey().problemWith(each.getValue());
            if (problem != null)
                return new Refusal.Malformed(each.getKey().word() + ": " + problem);
        }
        return null;
    }

    /// A full store must accept the change that makes room.
    @Override
    public boolean onlyRemoves() {
        return true;
    }
}
