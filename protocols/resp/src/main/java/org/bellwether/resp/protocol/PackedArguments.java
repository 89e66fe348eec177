package org.bellwether.resp.protocol;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.LazyList;
import org.bellwether.redis.toolkit.Arguments;

/// The arguments of a request that has very many. Neighbouring small arguments share one array,
/// because the pauses of the garbage collector grow with the number of live objects.
///
/// The parser adds all arguments before it hands them over. Any thread can read them then.
final class PackedArguments implements Arguments {
    private static final int PAGE_ARGUMENTS = 1024;
    /// The arguments of a larger page keep their own arrays, which are read without a copy.
    private static final int PACKED_BYTES_MAX = 128 * 1024;

    private final List<Arguments> pages = new ArrayList<>();
    private byte[][] lastPage = new byte[0][];
    private int count;
    private int totalBytes;

    PackedArguments(byte[][] first) {
        for (byte[] argument : first)
            add(argument);
    }

    void add(byte[] argument) {
        if (count % PAGE_ARGUMENTS == 0) beginPage();
        lastPage[count++ % PAGE_ARGUMENTS] = argument;
        totalBytes += argument.length;
    }

    /// The first page is never packed, because its name, key and options are read many times.
    private void beginPage() {
        if (pages.size() > 1 && pages.getLast().totalBytes() <= PACKED_BYTES_MAX)
            pages.add(new PackedPage(pages.removeLast()));
        lastPage = new byte[PAGE_ARGUMENTS][];
        pages.add(Arguments.of(lastPage));
    }

    @Override
    public int count() {
        return count;
    }

    @Override
    public byte[] raw(int index) {
        Objects.checkIndex(index, count);
        return pages.get(index / PAGE_ARGUMENTS).raw(index % PAGE_ARGUMENTS);
    }

    @Override
    public List<Bytes> allBytes() {
        return LazyList.of(count - 1, i -> bytes(i + 1));
    }

    @Override
    public int totalBytes() {
        return totalBytes;
    }

    private static final class PackedPage implements Arguments {
        private final byte[] content;
        private final int[] offsets = new int[PAGE_ARGUMENTS + 1];

        PackedPage(Arguments page) {
            content = new byte[page.totalBytes()];
            for (int i = 0; i < PAGE_ARGUMENTS; i++) {
                byte[] argument = page.raw(i);
                System.arraycopy(argument, 0, content, offsets[i], argument.length);
                offsets[i + 1] = offsets[i] + argument.length;
            }
        }

        @Override
        public int count() {
            return PAGE_ARGUMENTS;
        }

        @Override
        public byte[] raw(int index) {
            return Arrays.copyOfRange(content, offsets[index], offsets[index + 1]);
        }
    }
}
