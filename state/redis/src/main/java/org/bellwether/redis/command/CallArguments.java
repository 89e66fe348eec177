package org.bellwether.redis.command;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.StoreCall;
import org.bellwether.redis.toolkit.Arguments;

/// The arguments of a [StoreCall], which keeps the command's name apart from the others.
record CallArguments(String name, List<Bytes> allBytes) implements Arguments {
    @Override
    public int count() {
        return allBytes.size() + 1;
    }

    @Override
    public Bytes bytes(int index) {
        return index == 0 ? Bytes.utf8(name) : allBytes.get(index - 1);
    }

    @Override
    public byte[] raw(int index) {
        return bytes(index).array();
    }
}
