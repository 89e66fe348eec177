package org.bellwether.redis.toolkit;

/// The arguments of a command as a client or a script has sent them.
final class ReceivedArguments implements Arguments {
    private final byte[][] arrays;

    ReceivedArguments(byte[][] arrays) {
        if (arrays.length == 0) throw new IllegalArgumentException("the command's name is missing");
        this.arrays = arrays;
    }

    @Override
    public int count() {
        return arrays.length;
    }

    @Override
    public byte[] raw(int index) {
        return arrays[index];
    }
}
