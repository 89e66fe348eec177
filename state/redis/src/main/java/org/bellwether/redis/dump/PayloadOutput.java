package org.bellwether.redis.dump;

import org.bellwether.machine.number.Integers;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.rdb.RdbWriter;

/// Writes the payload of `DUMP`, within the limits of work and of a reply.
final class PayloadOutput {
    private static final int STRING_STEPS = 2;

    final RdbWriter fields = new RdbWriter();
    private final Invocation call;

    PayloadOutput(Invocation call) {
        this.call = call;
    }

    void writeType(DumpType type) {
        fields.writeByte(type.code);
    }

    void writeString(byte[] string) {
        call.reply().checkRoom(fields.length());
        call.work().add(STRING_STEPS);
        call.work().addBytes(string.length);
        var number = Integers.parse(string);
        if (number != null && number == number.intValue()) {
            fields.writeDigits(number.intValue());
        } else {
            fields.writeString(string);
        }
    }

    /// Writes the payload as the reply.
    void finish(int version) {
        call.work().add(fields.length() / PayloadInput.STEP_BYTES);
        // Checked before the payload is copied.
        call.reply().requireRoom(fields.length() + RdbWriter.FOOTER_BYTES);
        call.reply().bulkString(fields.finish(version));
    }
}
