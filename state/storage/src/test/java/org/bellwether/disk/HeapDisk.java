package org.bellwether.disk;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.bellwether.disk.Disk.DiskFile;

/// Files on the heap, so that a sync takes no time. Any thread may use them.
public final class HeapDisk implements Disk {
    private final Map<String, HeapFile> files = new ConcurrentSkipListMap<>();

    public void put(String name, byte[] content) {
        var file = new HeapFile();
        file.content = content.clone();
        files.put(name, file);
    }

    public byte[] get(String name) {
        return requireNonNull(files.get(name), name).content.clone();
    }

    public HeapDisk copy() {
        var copy = new HeapDisk();
        files.forEach((name, file) -> copy.put(name, file.content));
        return copy;
    }

    @Override
    public List<String> names() {
        return List.copyOf(files.keySet());
    }

    @Override
    public DiskFile open(String name) {
        return files.computeIfAbsent(name, _ -> new HeapFile());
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
        return 1L << 40;
    }

    private static final class HeapFile implements DiskFile {
        private byte[] content = {};

        @Override
        public synchronized long size() {
            return content.length;
        }

        @Override
        public synchronized int read(ByteBuffer into, long at) {
            int from = (int) Math.min(at, content.length);
            int count = Math.min(into.remaining(), content.length - from);
            into.put(content, from, count);
            return count;
        }

        @Override
        public synchronized void write(ByteBuffer[] from, long at) {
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
