package org.bellwether.redis.dump;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.machine.number.Integers;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.rdb.Packing;
import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.rdb.RdbReader;
import org.bellwether.redis.toolkit.CommandError;

/// Reads the payload of `RESTORE`, and counts the work before each allocation.
final class PayloadInput {
    /// Bytes for which one step computes the checksum, or which it decompresses.
    static final int STEP_BYTES = 16;
    private static final int ITEM_STEPS = 2;
    /// The version of Redis 8.8. A new encoding gets a new [DumpType], so the old ones stay valid.
    private static final int VERSION_MAX = 14;

    final RdbReader fields;
    private final Invocation call;

    /// @throws CommandError if the version or the checksum is wrong
    PayloadInput(Invocation call, byte[] payload) {
        call.work().add(payload.length / STEP_BYTES);
        if (!RdbReader.hasValidFooter(payload, VERSION_MAX))
            throw new CommandError(RdbReader.INVALID_FOOTER);
        this.call = call;
        this.fields = new RdbReader(payload, this::countString);
    }

    private void countString(int length, boolean isCompressed) {
        StringValue.checkLength(length);
        call.work().add(ITEM_STEPS + (isCompressed ? length / STEP_BYTES : 0));
        call.work().addBytes(length);
    }

    /// Reads a string that becomes a part of a collection.
    byte[] readElement() {
        return checked(fields.readString());
    }

    /// Reads a count, and then that many elements.
    List<byte[]> readElements() {
        var elements = new ArrayList<byte[]>();
        for (int left = fields.readCount(); left > 0; left--)
            elements.add(readElement());
        return elements;
    }

    /// Reads a string, and returns the elements that are packed into it.
    List<byte[]> readPacked(Packing packing) {
        var elements = new ArrayList<byte[]>();
        packing.read(fields.readString(), element -> {
            call.work().add(ITEM_STEPS);
            call.work().addBytes(element.length);
            elements.add(checked(element));
        });
        return elements;
    }

    /// Returns the number in a packed element.
    static long integer(byte[] element) {
        var number = Integers.parse(element);
        if (number == null) throw new RdbFormatException();
        return number;
    }

    private byte[] checked(byte[] element) {
        call.checkElement(element);
        return call.work().held(element);
    }
}
