package org.bellwether.tests.fuzz;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.disk.Disk;

/// A disk without faults, which is fast enough for millions of starts.
public final class MemoryDisk implements Disk {
    private final Map<String, MemoryFile> files = new TreeMap<>();

    public void put(String name, byte[] content) {
        open(name).content = content.clone();
    }

    public byte[] get(String name) {
        return requireNonNull(files.get(name), name).content.clone();
    }

    public MemoryDisk copy() {
        var copy = new MemoryDisk();
        files.forEach((name, file) -> copy.put(name, file.content));
        return copy;
    }

    @Override
    public List<String> names() {
        return List.copyOf(files.keySet());
    }

    @Override
    public MemoryFile open(String name) {
        return files.computeIfAbsent(name, _ -> new MemoryFile());
    }

    @Override
    public void rename(String from, String to) {
        files.put(to, requireNonNull(files.remove(from), from));
    }

    @Override
    public void delete(String name) {
        requireNonNull(files.remove(name), name);
    }

    @Override
    public void syncNames() {}

    @Override
    public long usableBytes() {
        return Long.MAX_VALUE;
    }

    public static final class MemoryFile implements DiskFile {
        private byte[] content = {};

        @Override
        public long size() {
            return content.length;
        }

        @Override
        public int read(ByteBuffer into, long at) {
            if (at >= content.length) return 0;
            int count = Math.min(into.remaining(), content.length - Math.toIntExact(at));
            into.put(content, (int) at, count);
            return count;
        }

        @Override
        public void write(ByteBuffer[] from, long at) {
            int position = Math.toIntExact(at);
            for (var buffer : from) {
                int end = position + buffer.remaining();
                if (end > content.length) content = Arrays.copyOf(content, end);
                buffer.get(content, position, buffer.remaining());
                position = end;
            }
        }

        @Override
        public void sync() {}

        @Override
        public void close() {}
    }
}
