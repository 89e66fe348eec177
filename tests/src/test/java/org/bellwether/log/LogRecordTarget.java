package org.bellwether.log;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.bellwether.api.ClusterId;
import org.bellwether.api.NodeId;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;
import org.bellwether.tests.fuzz.FuzzTarget;

/// One record of the log: its header and its payload.
public final class LogRecordTarget implements FuzzTarget {
    static final Identity IDENTITY = new Identity(new NodeId(new UUID(1, 1)),
            new ClusterId(new UUID(2, 2)));

    // Positions in the header; see `docs/formats.md`.
    private static final int LENGTH = 4;
    private static final int PREVIOUS = 48;
    private static final int PAYLOAD_CRC = 52;
    private static final int CHECKSUM = 60;
    private static final long OFFSET = 4_096;

    private final RecordCodec codec = new RecordCodec(IDENTITY);

    @Override
    public List<byte[]> examples() {
        return Arrays.stream(Entry.Kind.values()).map(kind -> {
            var entry = Entry.of(new Position(2, 7), kind, new byte[5 * kind.code()]);
            var record = ByteBuffer.allocate((int) RecordHeader.recordBytes(entry.bytes()));
            codec.encode(entry, new RecordCodec.Context(OFFSET, 80, 6, 1, 0), record, 0);
            return record.array();
        }).toList();
    }

    @Override
    public void repair(byte[] input) {
        repairRecords(ByteBuffer.wrap(input), 0, 1);
    }

    /// Repairs the checksums of consecutive records, and their chain.
    ///
    /// @param previous checksum of the record before the first one
    static void repairRecords(ByteBuffer file, int from, int previous) {
        var identity = ByteBuffer.allocate(32);
        FileHeader.put(identity, IDENTITY);
        int checksum = previous;
        for (int at = from; at + RecordHeader.BYTES <= file.limit();) {
            int length = file.getInt(at + LENGTH);
            boolean fits = length >= 0 && length <= file.limit() - at - RecordHeader.BYTES;
            var crc = new CRC32C();
            if (fits) crc.update(file.slice(at + RecordHeader.BYTES, length));
            file.putInt(at + PREVIOUS, checksum).putInt(at + PAYLOAD_CRC, (int) crc.getValue());
            crc.reset();
            crc.update(identity.array());
            crc.update(file.slice(at, CHECKSUM));
            checksum = (int) crc.getValue();
            file.putInt(at + CHECKSUM, checksum);
            if (!fits) return;
            at += (int) RecordHeader.recordBytes(length);
        }
    }

    /// Checks the sizes first, as [RecordReader] does.
    @Override
    public boolean accepts(byte[] input) {
        if (input.length < RecordHeader.BYTES) return false;
        var record = ByteBuffer.wrap(input);
        var header = codec.decode(record, 0, OFFSET);
        return header != null && header.recordBytes() <= input.length
                && codec.verify(header, record, RecordHeader.BYTES);
    }
}
