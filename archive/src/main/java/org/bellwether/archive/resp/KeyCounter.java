package org.bellwether.archive.resp;

import java.util.function.Consumer;
import org.bellwether.redis.dump.RdbFileReader;
import org.bellwether.redis.dump.RdbFileReader.RdbKey;
import org.bellwether.redis.dump.RdbFileWriter;
import org.bellwether.redis.dump.ValuePart;
import org.jspecify.annotations.Nullable;

/// Counts what an RDB file holds.
public final class KeyCounter implements RdbFileReader.Visitor {
    public long keys;
    public long libraries;
    /// See [RdbFileWriter#LOST_DATES].
    public long hashesWithoutDates;

    @Override
    public Consumer<ValuePart> onKey(RdbKey key) {
        return _ -> {
        };
    }

    @Override
    public void onKeyEnd(RdbKey key, @Nullable String whyUnfit) {
        keys++;
    }

    @Override
    public void onFunctions(byte[] code) {
        libraries++;
    }

    @Override
    public void onAttribute(String name, String value) {
        if (name.equals(RdbFileWriter.LOST_DATES) && value.matches("[0-9]{1,18}"))
            hashesWithoutDates = Long.parseLong(value);
    }
}
