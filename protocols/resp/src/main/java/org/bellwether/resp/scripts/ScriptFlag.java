package org.bellwether.resp.scripts;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The flags that a script declares in its first line, or a function when it is registered, in the order of Redis. The flags
/// that begin with `ALLOW` have no effect here.
enum ScriptFlag {
    NO_WRITES, ALLOW_OOM, ALLOW_STALE, NO_CLUSTER, ALLOW_CROSS_SLOT_KEYS;

    final String word = name().toLowerCase(Locale.ROOT).replace('_', '-');

    static @Nullable ScriptFlag find(String word) {
        for (var flag : values())
            if (flag.word.equals(word)) return flag;
        return null;
    }
}
