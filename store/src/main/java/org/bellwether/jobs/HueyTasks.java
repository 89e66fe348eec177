package org.bellwether.jobs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// Reads the keys and tasks of [LibraryQueue#HUEY]. A task is a pickled tuple that begins with its
/// ID, unless the application compresses it.
public final class HueyTasks {
    private static final String QUEUE_START = "huey.redis.";
    private static final Bytes QUEUE_PREFIX = Bytes.utf8(QUEUE_START);
    private static final byte PICKLE_START = (byte) 0x80;
    private static final int HEAD_BYTES = 256;
    private static final Pattern UUID = Pattern
            .compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private HueyTasks() {}

    public static boolean isQueue(Bytes key) {
        return key.startsWith(QUEUE_PREFIX);
    }

    /// @param queue see [#isQueue]
    public static Bytes scheduleOf(Bytes queue) {
        var name = new String(queue.array(), ISO_8859_1).substring(QUEUE_START.length());
        return Bytes.wrap(("huey.schedule." + name).getBytes(ISO_8859_1));
    }

    /// Returns an element without the timestamp that precedes the task in a queue with priorities.
    public static byte[] taskIn(byte[] element) {
        return element.length > Long.BYTES && element[0] == 0
                ? Arrays.copyOfRange(element, Long.BYTES, element.length)
                : element;
    }

    /// Returns null unless the element is a task with a readable ID.
    static @Nullable String idIn(byte[] element) {
        var task = taskIn(element);
        if (task.length == 0 || task[0] != PICKLE_START) return null;
        var id = UUID.matcher(new String(task, 0, Math.min(task.length, HEAD_BYTES), ISO_8859_1));
        return id.find() ? id.group() : null;
    }
}
