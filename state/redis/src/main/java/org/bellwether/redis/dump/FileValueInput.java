package org.bellwether.redis.dump;

import org.bellwether.machine.tree.Work;
import org.bellwether.redis.rdb.RdbReader;

/// Reads a value of an RDB file. If its fields contradict each other, it notes that and reads on to the
/// next key, so that the operator can leave out this one.
final class FileValueInput extends ValueInput {
    private boolean isConsistent = true;

    FileValueInput(RdbReader fields) {
        super(fields, new Work(Long.MAX_VALUE));
    }

    boolean isConsistent() {
        return isConsistent;
    }

    @Override
    void check(boolean isValid) {
        isConsistent &= isValid;
    }

    @Override
    boolean correctsCounters() {
        return true;
    }
}
