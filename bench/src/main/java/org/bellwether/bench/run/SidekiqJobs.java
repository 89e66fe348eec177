package org.bellwether.bench.run;

import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;

/// Numbered jobs as Rails gives them to Sidekiq. Like real ones, they consist of field names that
/// repeat, random IDs that do not compress, and text in which some words are frequent.
final class SidekiqJobs {
    static final int JOB_BYTES = 1_000;
    private static final String NUMBER_PREFIX = "gid://shop/Order/";
    private static final String END = "\"}]}]}";
    private static final int WORDS = 5_000;
    /// Far more than a compressor looks back.
    private static final int TEXT_BYTES = 8 << 20;
    private static final String TEXT = text(new SplittableRandom(1));

    private SidekiqJobs() {}

    /// Returns the same job for the same number.
    static String job(int number) {
        var random = new SplittableRandom(number);
        var hex = HexFormat.of();
        long millis = 1_800_000_000_000L + 7L * number;
        var head = "{\"retry\":true,\"queue\":\"default\",\"wrapped\":\"OrderNotificationJob\","
                + "\"class\":\"Sidekiq::ActiveJob::Wrapper\",\"jid\":\""
                + hex.toHexDigits(random.nextLong()) + hex.toHexDigits(random.nextInt())
                + "\",\"created_at\":" + millis + ",\"enqueued_at\":" + (millis + 1)
                + ",\"args\":[{\"job_class\":\"OrderNotificationJob\",\"job_id\":\"" + uuid(random)
                + "\",\"provider_job_id\":null,\"queue_name\":\"default\",\"priority\":null,"
                + "\"executions\":0,\"exception_executions\":{},\"locale\":\"en\","
                + "\"timezone\":\"UTC\",\"scheduled_at\":null,\"arguments\":[{\"_aj_globalid\":\""
                + NUMBER_PREFIX + number + "\"},{\"request_id\":\"" + uuid(random)
                + "\",\"_aj_ruby2_keywords\":[\"request_id\",\"message\"],\"message\":\"";
        int from = random.nextInt(TEXT_BYTES - JOB_BYTES);
        return head + TEXT.substring(from, from + JOB_BYTES - head.length() - END.length()) + END;
    }

    /// @throws IllegalStateException unless the reply ends with an intact job
    static int numberIn(String reply) {
        int from = reply.indexOf(NUMBER_PREFIX) + NUMBER_PREFIX.length();
        if (from < NUMBER_PREFIX.length())
            throw new IllegalStateException("a job is missing: the reply is " + reply);
        int number = Integer.parseInt(reply, from, reply.indexOf('"', from), 10);
        if (!reply.endsWith(job(number)))
            throw new IllegalStateException("a job is corrupt: " + reply);
        return number;
    }

    private static UUID uuid(SplittableRandom random) {
        return new UUID(random.nextLong(), random.nextLong());
    }

    /// The frequencies of the words follow Zipf's law.
    private static String text(SplittableRandom random) {
        var words = Stream.generate(() -> random.ints(random.nextInt(2, 10), 'a', 'z').toArray())
                .map(letters -> new String(letters, 0, letters.length)).limit(WORDS).toList();
        var text = new StringBuilder();
        while (text.length() < TEXT_BYTES)
            text.append(words.get((int) Math.pow(WORDS, random.nextDouble()))).append(' ');
        return text.toString();
    }
}
