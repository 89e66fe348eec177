package org.bellwether.redis.dump;

import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.rdb.RdbReader;
import org.bellwether.redis.toolkit.CommandError;

/// Reads the payload of `RESTORE`, and counts the work before each allocation.
final class PayloadInput extends ValueInput {
    /// Bytes for which one step computes the checksum, or which it decompresses.
    static final int STEP_BYTES = 16;
    private static final int ITEM_STEPS = 2;
    private static final int PENDING_STEPS = 10;
    /// The objects of a pending entry, with those of its elements in the tree.
    private static final int PENDING_OBJECTS = 11;
    /// The newest payload under version 4 of the rules.
    private static final int OLD_VERSION_MAX = 14;

    private final Invocation call;

    /// @throws CommandError if the version or the checksum is wrong
    PayloadInput(Invocation call, byte[] payload) {
        call.work().add(payload.length / STEP_BYTES);
        if (!RdbReader.hasValidFooter(payload,
                call.isReplayOfVersion4() ? OLD_VERSION_MAX : RdbReader.VERSION_MAX))
            throw new CommandError(RdbReader.INVALID_FOOTER);
        super(new RdbReader(payload, (length, isCompressed) -> {
            StringValue.checkLength(length);
            call.work().add(ITEM_STEPS + (isCompressed ? length / STEP_BYTES : 0));
            call.work().addBytes(length);
        }), call.work());
        this.call = call;
    }

    @Override
    byte[] readElement() {
        return checked(fields.readString());
    }

    @Override
    byte[] unpacked(byte[] element) {
        work.add(ITEM_STEPS);
        work.addBytes(element.length);
        return checked(element);
    }

    @Override
    boolean acceptsShortLengths() {
        return !call.isReplayOfVersion4();
    }

    @Override
    void onPending() {
        work.add(PENDING_STEPS);
        work.hold(PENDING_OBJECTS, 0);
    }

    private byte[] checked(byte[] element) {
        call.checkElement(element);
        return work.held(element);
    }
}
