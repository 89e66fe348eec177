package org.bellwether.redis.toolkit;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Collects any number of elements for a command such as `SADD`, and passes them on as commands of a
/// moderate size.
public final class GrowingCommand {
    private static final int WORDS_MAX = 256;
    private static final int BYTES_MAX = 64 * 1024;

    private final List<byte[]> start;
    private final Consumer<List<byte[]>> receiver;
    private List<byte[]> words;
    private long bytes;

    /// @param start see [Words#of]
    public GrowingCommand(Consumer<List<byte[]>> receiver, Object... start) {
        this.start = Words.of(start);
        this.receiver = receiver;
        this.words = new ArrayList<>(this.start);
    }

    /// Adds words that stay together.
    public void add(byte[]... element) {
        long more = Words.bytesOf(Arrays.asList(element));
        if (words.size() >= WORDS_MAX || bytes + more > BYTES_MAX) flush();
        Collections.addAll(words, element);
        bytes += more;
    }

    /// Passes on the elements that are left.
    public void flush() {
        if (words.size() == start.size()) return;
        var full = words;
        words = new ArrayList<>(start);
        bytes = 0;
        receiver.accept(full);
    }
}
