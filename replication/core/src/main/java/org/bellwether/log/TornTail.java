package org.bellwether.log;

/// Unreadable bytes after the last record, as a power failure leaves them. The next start truncates
/// them.
///
/// @param offset in the file
/// @param bytes  up to the last byte that is not zero
public record TornTail(String file, long offset, long bytes) {
    @Override
    public String toString() {
        return file + ", offset " + offset + ": " + bytes + " bytes";
    }
}
