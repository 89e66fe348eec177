package org.bellwether.redis.dump;

import java.util.List;
import java.util.Map;
import org.bellwether.machine.tree.Work;
import org.bellwether.redis.rdb.RdbReader;

/// Reads a value of an RDB file. If its fields contradict each other, it notes that and reads on to the
/// next key, so that the operator can leave out this one.
final class FileValueInput extends ValueInput {
    private final Map<Long, List<byte[]>> templates;
    private boolean isConsistent = true;

    FileValueInput(RdbReader fields, Map<Long, List<byte[]>> templates) {
        super(fields, new Work(Long.MAX_VALUE));
        this.templates = templates;
    }

    boolean isConsistent() {
        return isConsistent;
    }

    @Override
    void check(boolean isValid) {
        isConsistent &= isValid;
    }

    @Override
    List<byte[]> template(long id) {
        var names = templates.get(id);
        return names == null ? super.template(id) : names;
    }

    @Override
    boolean correctsCounters() {
        return true;
    }
}
