package org.bellwether.storage;

import java.util.zip.CRC32C;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;

/// The number of rows and an order-independent checksum of them. It is updated incrementally: each change adds the
/// new row and subtracts the old one. Two nodes that have applied the same entries can compare their tables by these
/// 16 bytes.
///
/// The checksum detects errors, not attacks: a user who chooses the values could create different tables with the
/// same checksum. Use [View#digest] against that.
public record TableChecksum(long keys, long digest) {
    public static final TableChecksum NONE = new TableChecksum(0, 0);

    public TableChecksum {
        if (keys < 0) throw new IllegalArgumentException("a number of keys of " + keys);
    }

    @Override
    public String toString() {
        return keys + " keys, digest " + Long.toHexString(digest);
    }

    /// Computes the checksum incrementally. As a visitor, it adds each row.
    public static final class Sum implements View.Visitor {
        private long keys;
        private long digest;

        public Sum() {
            this(NONE);
        }

        public Sum(TableChecksum from) {
            this.keys = from.keys;
            this.digest = from.digest;
        }

        public void add(Bytes key, Versioned value) {
            keys++;
            digest += numberOf(key, value);
        }

        /// Adds a row whose value was read in parts.
        ///
        /// @param content has got the key, and then the value
        /// @param history the row, with any value
        public void add(Bytes key, CRC32C content, Versioned history) {
            keys++;
            digest += numberOf(key, content, history);
        }

        public void remove(Bytes key, Versioned value) {
            keys--;
            digest -= numberOf(key, value);
        }

        @Override
        public boolean visit(Bytes key, Versioned value) {
            add(key, value);
            return true;
        }

        public TableChecksum checksum() {
            return new TableChecksum(keys, digest);
        }
    }

    /// CRC32C is a cheap hash of key and value. The history is mixed in completely, so that rows with the same
    /// content but different histories have different numbers.
    private static long numberOf(Bytes key, Versioned value) {
        var crc = new CRC32C();
        crc.update(key.array());
        crc.update(value.value().array());
        return numberOf(key, crc, value);
    }

    private static long numberOf(Bytes key, CRC32C crc, Versioned value) {
        long number = mix(crc.getValue() << 32 | key.length());
        number = mix(number ^ value.created().number());
        number = mix(number ^ value.modified().number());
        number = mix(number ^ value.version());
        return value.expires() == Versioned.NEVER ? number : mix(number ^ value.expires());
    }

    /// The final step of MurmurHash3: every bit of the result depends on every bit of the input.
    private static long mix(long bits) {
        long mixed = bits + 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ mixed >>> 33) * 0xFF51AFD7ED558CCDL;
        mixed = (mixed ^ mixed >>> 33) * 0xC4CEB9FE1A85EC53L;
        return mixed ^ mixed >>> 33;
    }
}
