package org.bellwether.jobs;

import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;

/// The keys in which the workers of job libraries record, retry and finish their jobs. Producers
/// do not write them. The names are like those of [LibraryQueue].
public final class WorkerKeys {
    private static final List<KeyName> RECORDS = namesOf(
            // Sidekiq. Its scheduler ends for good if it cannot set `process_cleanup`.
            "retry", "dead", "process_cleanup", "processes", "stat:processed*", "stat:failed*",
            "j|*", "h|*",
            // Celery.
            "*unacked", "*unacked_index", "*unacked_mutex", "*celery-task-meta-*",
            "*celery-taskset-meta-*", "*_kombu.binding.*", "*.celery.pidbox*",
            // RQ.
            "rq:worker*", "rq:wip:*", "rq:execution*", "rq:finished:*", "rq:failed:*",
            "rq:results:*", "rq:scheduler*", "rq:clean_registries:*", "rq:queue:*:intermediate*",
            // Huey.
            "huey.results.*", "huey.schedule.*",
            // BullMQ under any prefix, and bee-queue.
            "*:stalled", "*:stalled-check", "bull:*:lock", "bq:*:stalling", "bq:*:stallBlock",
            // Resque and node-resque.
            "resque*:worker*", "resque*:stat:*", "resque*:failed",
            // Dramatiq.
            "*:__acks__.*");
    /// A removal from these ends a job of BullMQ, bee-queue or Laravel, or RQ's wait for it.
    private static final List<KeyName> TAKEN_JOBS = namesOf("*:active", "*:reserved",
            "rq:scheduled:*");

    private WorkerKeys() {}

    private static List<KeyName> namesOf(String... patterns) {
        return Stream.of(patterns).map(KeyName::new).toList();
    }

    /// Whether each script of Dramatiq notes its process in this sorted set.
    public static boolean holdsProcessIds(Bytes key) {
        return LibraryQueue.textOf(key).endsWith(":__heartbeats__");
    }

    /// Whether only a worker changes this key with such a command.
    public static boolean includes(Bytes key, QueueRole role) {
        var text = LibraryQueue.textOf(key);
        return RECORDS.stream().anyMatch(name -> name.matches(text))
                || (role.isRemoval() && TAKEN_JOBS.stream().anyMatch(name -> name.matches(text)));
    }
}
