package org.bellwether.jobs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.regex.Pattern;
import org.bellwether.api.Bytes;

/// Reads the messages of [LibraryQueue#CELERY]. A *tag* is a hash of a message's `delivery_tag`,
/// and is the same on all nodes.
public final class CeleryMessages {
    /// The tag of anything that is not Celery's.
    public static final long NO_TAG = 0;

    private static final String START = "{\"body\":";
    /// It is among the last fields of a message.
    private static final Pattern TAG = Pattern.compile("\"delivery_tag\": ?\"?([^\",}]*)");
    private static final int END_BYTES = 256;
    private static final int HEADERS_BYTES_MAX = 16 * 1024;
    private static final long HASH_FACTOR = 1_099_511_628_211L;

    private CeleryMessages() {}

    /// Returns the tag of the last message in the reply to a pop. Its queue can have any name.
    public static long tagInReply(Bytes reply) {
        long[] tag = {NO_TAG};
        BulkStrings.forEach(reply.array(),
                (from, length) -> tag[0] = tagOf(reply.array(), from, length));
        return tag[0];
    }

    /// Whether the message in this reply is a task. Results and the replies to `celery inspect` are
    /// consumed without a record.
    public static boolean isTask(Bytes reply) {
        int end = Math.min(reply.length(), HEADERS_BYTES_MAX);
        return new String(reply.array(), reply.length() - end, end, ISO_8859_1)
                .contains("\"task\":");
    }

    /// Returns the tag that a worker records if it adds this member to this sorted set.
    public static long tagOfRecord(Bytes key, Bytes member) {
        return member.length() <= END_BYTES && key.toUtf8().endsWith(LibraryQueue.CELERY_INDEX)
                ? hash(new String(member.array(), ISO_8859_1))
                : NO_TAG;
    }

    static long tagOf(byte[] bytes, int from, int length) {
        if (!new String(bytes, from, Math.min(length, START.length()), ISO_8859_1).equals(START))
            return NO_TAG;
        int end = Math.min(length, END_BYTES);
        var field = TAG.matcher(new String(bytes, from + length - end, end, ISO_8859_1));
        return field.find() ? hash(field.group(1)) : NO_TAG;
    }

    static long hash(String tag) {
        long hash = 0;
        for (int i = 0; i < tag.length(); i++)
            hash = hash * HASH_FACTOR + tag.charAt(i);
        return hash << 1 | 1;
    }
}
