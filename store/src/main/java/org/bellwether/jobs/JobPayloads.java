package org.bellwether.jobs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.regex.Pattern;
import org.bellwether.api.Bytes;

/// Recognizes a job that a worker puts back, although its library has encoded it anew. An *ID* is
/// a hash of the name that the library has given the job.
public final class JobPayloads {
    public static final long NO_ID = 0;

    private static final String SIDEKIQ_ID = "\"jid\":\"";
    /// The jobs that one process runs, after its host, process ID and nonce.
    private static final Pattern SIDEKIQ_RUNNING_JOBS = Pattern
            .compile(":[0-9]+:[0-9a-f]{12}:work$");
    private static final String RQ_JOB_KEY = "rq:job:";
    /// In the messages of Celery and Dramatiq: a retry, or a task that another one has started.
    private static final Pattern FOLLOW_UP = Pattern
            .compile("\"retries\": ?[1-9]|\"parent_id\": ?\"");
    private static final int RQ_ID_BYTES_MAX = 128;

    private JobPayloads() {}

    /// Returns the ID of an element that a worker takes from this queue, or [#NO_ID].
    public static long idIn(LibraryQueue queue, byte[] job) {
        return queue == LibraryQueue.RQ ? CeleryMessages.hash(textOf(job)) : idInPayload(job);
    }

    /// Returns the ID of an element that is added to a collection, or [#NO_ID]. That of RQ is the
    /// whole element.
    public static long idIn(Bytes element) {
        long id = idInPayload(element.array());
        return id == NO_ID && element.length() <= RQ_ID_BYTES_MAX
                ? CeleryMessages.hash(textOf(element.array()))
                : id;
    }

    /// Returns the ID of the job that RQ stores under this key, or [#NO_ID].
    public static long idOfKey(Bytes key) {
        var text = LibraryQueue.textOf(key);
        return text.startsWith(RQ_JOB_KEY)
                ? CeleryMessages.hash(text.substring(RQ_JOB_KEY.length()))
                : NO_ID;
    }

    private static long idInPayload(byte[] job) {
        var ofHuey = HueyTasks.idIn(job);
        if (ofHuey != null) return CeleryMessages.hash(ofHuey);
        var text = textOf(job);
        int at = text.indexOf(SIDEKIQ_ID);
        int end = at < 0 ? -1 : text.indexOf('"', at + SIDEKIQ_ID.length());
        return end < 0 ? NO_ID : CeleryMessages.hash(text.substring(at, end));
    }

    /// Whether only a worker stores such an element, with this command and under this key. Sidekiq
    /// requeues at the end from which it pops.
    public static boolean isFromWorker(String command, Bytes key, Bytes element) {
        if (isOfCelery(element.array()) || LibraryQueue.textOf(key).endsWith(".msgs"))
            return FOLLOW_UP.matcher(textOf(element.array())).find();
        if (command.equals("hset"))
            return SIDEKIQ_RUNNING_JOBS.matcher(LibraryQueue.textOf(key)).find();
        return command.equals("rpush") && textOf(element.array()).contains(SIDEKIQ_ID);
    }

    public static boolean isOfCelery(byte[] job) {
        return CeleryMessages.tagOf(job, 0, job.length) != CeleryMessages.NO_TAG;
    }

    private static String textOf(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }
}
