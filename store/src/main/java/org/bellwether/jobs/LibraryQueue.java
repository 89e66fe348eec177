package org.bellwether.jobs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// The table of all that Bellwether knows about the keys of job libraries and semaphores.
///
/// In a name, `*` stands for any text. A namespace such as `shop:production:` may precede it, but
/// not the key of a record, such as `user:7:`.
public enum LibraryQueue {
    /// RQ records a job through a second connection, and [moves][#isRqMove] it if the worker has
    /// one queue. Narrower names come first.
    RQ("rq:queue:*", Client.DROPS_JOBS, "blpop lpop blmove lmove"),
    /// Without `resque` in the namespace, a polled list could hold anything.
    RESQUE("resque*:queue:*", Client.KEEPS_JOBS, "lpop"),
    /// Sidekiq sends nothing after its pop.
    SIDEKIQ("queue:*", Client.KEEPS_JOBS, "brpop"),
    /// A script takes one due job, which the scheduler then pushes.
    SIDEKIQ_SCHEDULE("schedule", Client.DROPS_JOBS, "zrem"),
    /// The same for failed jobs.
    SIDEKIQ_RETRY("retry", Client.DROPS_JOBS, "zrem"),
    /// Its other queues are known by their priorities, or by their messages.
    CELERY("celery", Client.DROPS_JOBS, "brpop rpop"),
    /// A list, or a sorted set if jobs have priorities.
    HUEY("huey.redis.*", Client.DROPS_JOBS, "brpop rpop bzpopmin zpopmin"),
    /// A script takes all due jobs.
    HUEY_SCHEDULE("huey.schedule.*", Client.DROPS_JOBS, "zremrangebyscore"),
    /// Symfony Messenger's delayed messages and retries, which a worker then adds to its stream.
    SYMFONY_SCHEDULE("*__queue", Client.DROPS_JOBS, "zpopmin"),
    /// The list of waiting jobs, under the default prefix.
    BULLMQ("bull:*:wait", Client.RECORDS_JOBS, ""),
    /// Its sorted set of jobs with priorities.
    BULLMQ_PRIORITIZED("bull:*:prioritized", Client.RECORDS_JOBS, ""),
    /// bee-queue's list of waiting jobs.
    BEE_QUEUE("bq:*:waiting", Client.RECORDS_JOBS, ""),
    /// Its prefix ends without a colon.
    LARAVEL("*queues:*", Client.RECORDS_JOBS, "");

    /// The token lists of redis-semaphore, of Sidekiq Enterprise's limiter and of
    /// python-redis-lock.
    private static final List<KeyName> SEMAPHORES = Stream
            .of("SEMAPHORE:*", "*:AVAILABLE", "lmtr-*", "lock-signal:*").map(KeyName::new).toList();
    /// BullMQ's and Laravel's workers block on another key than their queue. These are the ends of
    /// both.
    private static final List<Map.Entry<String, String>> WAKE_UP_SUFFIXES = List.of(
            Map.entry(":wait", ":marker"),
            Map.entry(":prioritized", ":marker"), Map.entry(":delayed", ":marker"),
            Map.entry("", ":notify"), Map.entry(":delayed", ":notify"),
            Map.entry(":reserved", ":notify"));
    /// Django Channels also acknowledges a message with a pop, so redelivery would repeat it.
    private static final Bytes CHANNELS_PREFIX = Bytes.utf8("asgi");
    static final String CELERY_INDEX = "unacked_index";
    private static final String CELERY_PRIORITY = "\u0006\u0016";
    private static final List<String> CELERY_KEY_PARTS = List.of("_kombu.binding.", CELERY_INDEX,
            "unacked_mutex", "celery-task-meta-", CELERY_PRIORITY);

    private static final String RQ_INTERMEDIATE = ":intermediate";
    private static final int KEY_BYTES_MAX = 512;
    private static final List<LibraryQueue> ALL = List.of(values());

    /// The behaviour of a library's worker or scheduler when a connection fails.
    public enum Client {
        /// It runs a job that it has received.
        KEEPS_JOBS,
        /// It needs further requests to secure a job, and drops it if they fail.
        DROPS_JOBS,
        /// It records the job in the write that takes it, and needs no redelivery.
        RECORDS_JOBS
    }

    @SuppressWarnings("ImmutableEnumChecker") // It has only strings.
    private final KeyName name;
    private final Client client;
    @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable list.
    private final List<String> commands;

    /// @param commands see [PopForm#command]
    LibraryQueue(String name, Client client, String commands) {
        this.name = new KeyName(name);
        this.client = client;
        this.commands = commands.isEmpty() ? List.of() : List.of(commands.split(" ", -1));
    }

    public Client client() {
        return client;
    }

    /// Returns the queue from which its library takes jobs in this way, or null.
    public static @Nullable LibraryQueue of(Bytes key, PopForm form) {
        var text = textOf(key);
        for (var queue : ALL)
            if (queue.commands.contains(form.command()) && queue.name.matches(text)) return queue;
        return null;
    }

    /// Like [#of(Bytes, PopForm)], for all keys of a pop.
    public static @Nullable LibraryQueue of(List<Bytes> keys, PopForm form) {
        if (CELERY.commands.contains(form.command()) && !keys.isEmpty()
                && isOfCelery(keys.getLast()))
            return CELERY;
        for (var key : keys) {
            var queue = of(key, form);
            if (queue != null) return queue;
        }
        return null;
    }

    /// Returns the queue to which a producer seems to add this job, or null.
    public static @Nullable LibraryQueue ofPush(Bytes key, Bytes job) {
        var text = textOf(key);
        for (var queue : ALL)
            if (!queue.isSchedule() && queue.name.matches(text)) return queue;
        return CeleryMessages.tagOf(job.array(), 0, job.length()) == CeleryMessages.NO_TAG
                ? null
                : CELERY;
    }

    /// Whether a library's queue or schedule has such a name.
    public static boolean isNamed(Bytes key) {
        var text = textOf(key);
        return ALL.stream().anyMatch(queue -> queue.name.matches(text));
    }

    /// Whether a library's scheduler would poll this key.
    public static boolean isSchedule(Bytes key) {
        var text = textOf(key);
        return ALL.stream().anyMatch(queue -> queue.isSchedule() && queue.name.matches(text));
    }

    public boolean isSchedule() {
        return this == SIDEKIQ_SCHEDULE || this == SIDEKIQ_RETRY || this == HUEY_SCHEDULE
                || this == SYMFONY_SCHEDULE;
    }

    /// Whether the key belongs to a library that needs no redelivery.
    public static boolean recordsJobs(Bytes key) {
        var text = textOf(key);
        return ALL.stream()
                .anyMatch(queue -> queue.client == Client.RECORDS_JOBS && queue.name.matches(text));
    }

    /// Whether a command moves a job into RQ's [intermediate list][#intermediateListOf]. RQ marks a
    /// job that stays there as failed, without running it, so redelivery treats this move as a pop.
    public static boolean isRqMove(QueueRole role, List<Bytes> arguments) {
        return role == QueueRole.LIST_MOVE && arguments.size() >= 4
                && RQ.name.matches(textOf(arguments.get(0)))
                && arguments.get(1).equals(intermediateListOf(arguments.get(0)))
                && textOf(arguments.get(2)).equalsIgnoreCase("left");
    }

    /// Returns the list that has a job's ID until RQ's worker starts the job.
    public static Bytes intermediateListOf(Bytes queue) {
        return Bytes.wrap(
                (new String(queue.array(), ISO_8859_1) + RQ_INTERMEDIATE).getBytes(ISO_8859_1));
    }

    /// Whether the key is a list of tokens, in any namespace.
    static boolean isSemaphore(Bytes key) {
        var text = textOf(key);
        for (var name : SEMAPHORES)
            if (name.startIn(text) >= 0) return true;
        return false;
    }

    /// Whether clients pop from such a key, but redelivery would harm them.
    public static boolean holdsNoJobs(Bytes key) {
        return isSemaphore(key) || key.startsWith(CHANNELS_PREFIX);
    }

    /// Whether only Celery uses such a key. The application may put any prefix before it.
    public static boolean isOfCelery(Bytes key) {
        return CELERY_KEY_PARTS.stream().anyMatch(textOf(key)::contains);
    }

    /// Returns the keys that would wake the workers of this queue.
    public static List<Bytes> wakeUpKeysOf(Bytes queue) {
        var name = queue.toUtf8();
        return WAKE_UP_SUFFIXES.stream().filter(each -> name.endsWith(each.getKey()))
                .map(each -> Bytes.utf8(name.substring(0, name.length() - each.getKey().length())
                        + each.getValue()))
                .toList();
    }

    static String textOf(Bytes key) {
        return key.length() > KEY_BYTES_MAX ? "" : new String(key.array(), ISO_8859_1);
    }
}
