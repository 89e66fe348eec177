package org.bellwether.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A way to compute a new value from the current one. An absent key counts as an empty value, or as zero.
public sealed interface Amendment {
    /// Returns the size of the bytes in this amendment.
    default long valueBytes() {
        return 0;
    }

    /// Checks the form and the sizes.
    ///
    /// @return null if this amendment is well-formed and within the limits
    default @Nullable Refusal check(Limits limits) {
        return limits.checkValue(valueBytes());
    }

    /// Adds to a 64-bit integer, written in decimal digits as Redis reads them. The response is [Result.Amount] with the
    /// sum, or [Refusal.Arithmetic].
    record Add(long number) implements Amendment {}

    /// Adds to a decimal fraction. The precision is a mantissa of 64 bits, as in Redis on x86. The response is
    /// [Result.Text] with the sum, or [Refusal.Arithmetic].
    ///
    /// @param number as text
    record AddDecimal(Bytes number) implements Amendment {
        public AddDecimal {
            Objects.requireNonNull(number, "number");
        }

        @Override
        public long valueBytes() {
            return number.length();
        }
    }

    /// Appends bytes to the value. The response is [Result.Amount] with the new length.
    record Append(Bytes bytes) implements Amendment {
        public Append {
            Objects.requireNonNull(bytes, "bytes");
        }

        @Override
        public long valueBytes() {
            return bytes.length();
        }
    }

    /// Overwrites the value from an offset on; a gap before the offset is filled with zeros. An empty `bytes` changes
    /// nothing. The response is [Result.Amount] with the new length.
    record Overwrite(int offset, Bytes bytes) implements Amendment {
        public Overwrite {
            Objects.requireNonNull(bytes, "bytes");
        }

        @Override
        public long valueBytes() {
            return bytes.length();
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            if (offset < 0) return new Refusal.Malformed("an offset of " + offset);
            var refusal = limits.checkValue(bytes.length());
            return refusal != null || bytes.isEmpty()
                    ? refusal
                    : Limits.checkString((long) offset + bytes.length());
        }
    }
}
