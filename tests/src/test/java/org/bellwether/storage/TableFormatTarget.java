package org.bellwether.storage;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.tests.fuzz.FuzzTarget;

/// Backups and saved tables. Their rows are restored into tables in memory, as the rows of a snapshot are.
public final class TableFormatTarget implements FuzzTarget {
    // Positions in the header; see `docs/formats.md`.
    private static final int KEYS = 24;
    private static final int ORIGIN_LENGTH = 32;
    private static final int DIGEST = 40;
    private static final int UNDATED_BYTES = 56;
    private static final int BLOCK_HEADER_BYTES = 8;

    private final MemoryStorage storage = new MemoryStorage();

    @Override
    public List<byte[]> examples() {
        var dated = CommitMetadata.NONE.withVersion(CommitMetadata.DATES_VERSION, 1_000);
        return List.of(file(CommitMetadata.NONE, 0), file(CommitMetadata.NONE, 1), file(dated, 3));
    }

    private static byte[] file(CommitMetadata metadata, int keys) {
        try (var tables = new MemoryStorage(); var restore = tables.restore()) {
            var sum = new TableChecksum.Sum();
            for (int i = 0; i < keys; i++) {
                var key = Bytes.utf8("key" + i);
                var row = new Versioned(Bytes.utf8("v".repeat(4 * i)), new Revision(1),
                        new Revision(2), 2, i == 1 ? 5_000 : Versioned.NEVER);
                restore.put(key, row);
                sum.add(key, row);
            }
            var head = new TableFormat.Head(metadata.withChecksum(sum.checksum()),
                    Bytes.utf8("from"));
            restore.finish(head.metadata(), head.origin());
            tables.install(restore);
            try (var view = tables.view()) {
                var out = new ByteArrayOutputStream();
                var encoder = new TableFormat.Encoder(head, view);
                for (var part = encoder.next(); part.length > 0; part = encoder.next())
                    out.writeBytes(part);
                return out.toByteArray();
            }
        }
    }

    @Override
    public void repair(byte[] input) {
        if (input.length < UNDATED_BYTES) return;
        var file = ByteBuffer.wrap(input);
        long headBytes = UNDATED_BYTES + (file.getInt(4) == 3 ? Long.BYTES : 0)
                + Integer.toUnsignedLong(file.getInt(ORIGIN_LENGTH));
        if (headBytes + Integer.BYTES > input.length) return;
        var totals = repairBlocks(file, (int) headBytes + Integer.BYTES);
        file.putLong(KEYS, totals.keys()).putLong(DIGEST, totals.digest());
        file.putInt((int) headBytes, crc(Arrays.copyOf(input, (int) headBytes)));
    }

    private static TableChecksum repairBlocks(ByteBuffer file, int from) {
        var sum = new TableChecksum.Sum();
        for (int at = from; at + BLOCK_HEADER_BYTES <= file.limit();) {
            int start = at + BLOCK_HEADER_BYTES;
            int length = file.getInt(at);
            if (length < 0 || length > file.limit() - start) break;
            var rows = new byte[length];
            file.get(start, rows);
            file.putInt(at + Integer.BYTES, crc(rows));
            try {
                new SliceDecoder(sum).decode(rows);
            } catch (RuntimeException corrupt) {
                break; // The decoder meets the same exception.
            }
            at = start + length;
        }
        return sum.checksum();
    }

    private static int crc(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        try (var restore = storage.restore()) {
            TableFormat.read(new ByteArrayInputStream(input)::readNBytes, (key, row) -> {
                restore.put(key, row);
                return true;
            });
            return true;
        } catch (StorageException refused) {
            return false;
        }
    }
}
