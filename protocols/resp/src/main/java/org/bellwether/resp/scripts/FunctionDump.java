package org.bellwether.resp.scripts;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.rdb.RdbReader;
import org.bellwether.redis.rdb.RdbWriter;
import org.bellwether.redis.toolkit.CommandError;

/// The payload of `FUNCTION DUMP` and `FUNCTION RESTORE` in the format of Redis 7, so that libraries can move both ways. Each
/// library is a type byte and an RDB string.
final class FunctionDump {
    private static final int LIBRARY = 0xf5;
    /// Less than any library takes when it is stored, so that many empty strings count too.
    private static final int EMPTY_LIBRARY_BYTES = 52;

    private FunctionDump() {}

    static byte[] encode(List<Bytes> codes) {
        var out = new RdbWriter();
        for (var code : codes) {
            out.writeByte(LIBRARY);
            out.writeString(code.array());
        }
        return out.finish(RdbWriter.VERSION);
    }

    /// Returns the code of each library.
    ///
    /// @throws CommandError if the payload is invalid, or the libraries are too large
    static List<Bytes> decode(byte[] payload, int bytesMax) {
        if (!RdbReader.hasValidFooter(payload, RdbReader.VERSION_MAX))
            throw new CommandError(RdbReader.INVALID_FOOTER);
        var in = new RdbReader(payload, new SizeLimit(bytesMax));
        var codes = new ArrayList<Bytes>();
        try {
            while (in.hasRemaining()) {
                if (in.readByte() != LIBRARY)
                    throw new CommandError("ERR given type is not a function");
                codes.add(Bytes.wrap(in.readString()));
            }
        } catch (RdbFormatException corrupt) {
            throw new CommandError("ERR can not read data type");
        }
        return codes;
    }

    private static final class SizeLimit implements RdbReader.StringGuard {
        private final int bytesMax;
        private long bytes;

        SizeLimit(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        @Override
        public void check(int length, boolean isCompressed) {
            bytes += length + (long) EMPTY_LIBRARY_BYTES;
            if (bytes > bytesMax) throw EditedScripts.overLimit(bytes, bytesMax);
        }
    }
}
