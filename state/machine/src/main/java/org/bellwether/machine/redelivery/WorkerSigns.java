package org.bellwether.machine.redelivery;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.StoreCall;
import org.bellwether.jobs.JobPayloads;
import org.bellwether.jobs.QueueRole;
import org.bellwether.jobs.WorkerKeys;
import org.bellwether.machine.call.CallTable;
import org.bellwether.request.RequestPart;
import org.bellwether.store.KeySelection;
import org.jspecify.annotations.Nullable;

/// Collects the signs that one write belongs to a worker: it takes a job, or it secures, retries or
/// finishes one. A leader without space tells workers from producers by them.
public final class WorkerSigns {
    /// With more jobs, a pop counts as one with [unknown jobs][Jobs#UNKNOWN].
    public static final int JOBS_MAX = 16_384;
    /// A worker shows itself early in its write, or by a removal: RQ's scheduler first pushes up to
    /// 1,000 jobs.
    private static final int INSPECTIONS_MAX = 256;
    private static final List<String> GROUP_COMMANDS = List.of("xack", "xclaim", "xautoclaim");

    private final CallTable calls;
    private final List<Long> takenIds = new ArrayList<>();
    private final List<Long> storedIds = new ArrayList<>();
    private boolean inspectsSteps;
    private int inspections;
    private long processId = JobPayloads.NO_ID;
    private Jobs jobs = Jobs.NONE;
    private boolean hasTaken;
    private boolean isOfWorker;
    private boolean addsElements;
    private int databaseOfElements;

    /// What the write has given to a client that drops its jobs if a later write is refused.
    public enum Jobs {
        NONE,
        /// Jobs that need a later write only if they fail.
        KEPT_UNLESS_FAILING,
        /// Jobs whose later writes can be recognized.
        KNOWN,
        /// Jobs that a scheduler will push like any producer.
        UNKNOWN
    }

    public WorkerSigns(CallTable calls) {
        this.calls = calls;
    }

    /// Makes it look at each step from now on, which is too costly while there is space.
    public void inspectSteps() {
        inspectsSteps = true;
    }

    public boolean inspectsSteps() {
        return inspectsSteps;
    }

    /// Called before each write.
    public void clear() {
        takenIds.clear();
        storedIds.clear();
        inspections = 0;
        processId = JobPayloads.NO_ID;
        jobs = Jobs.NONE;
        hasTaken = false;
        isOfWorker = false;
        addsElements = false;
    }

    /// Whether the write has taken from any queue.
    public boolean hasTaken() {
        return hasTaken;
    }

    public Jobs jobs() {
        return jobs;
    }

    /// Returns the [IDs][JobPayloads] of those [#jobs] that only their ID will show, or of their worker.
    public List<Long> takenIds() {
        return takenIds;
    }

    /// @param isTaken tests whether a worker has taken the job with an ID
    public boolean isOfWorker(Predicate<Long> isTaken) {
        return isOfWorker || storedIds.stream().anyMatch(isTaken);
    }

    /// Returns the ID of the process of Dramatiq that has sent the write, or [JobPayloads#NO_ID].
    public long processId() {
        return processId;
    }

    /// Whether the write adds to a collection, as a scheduler with unknown jobs would.
    public boolean addsElements() {
        return addsElements;
    }

    /// Returns where the write [#addsElements]; [KeySelection#ANY_DATABASE] for several databases.
    public int databaseOfElements() {
        return databaseOfElements;
    }

    void onTake(Jobs taken, List<Long> ids) {
        hasTaken = true;
        isOfWorker = true;
        if (taken.compareTo(jobs) > 0) jobs = taken;
        takenIds.addAll(ids);
    }

    public void onStep(RequestPart step) {
        if (!(step.request() instanceof Command command)) return;
        var call = step.call();
        if (call != null) followDramatiq(call);
        if (isOfWorker) return;
        var role = call == null ? QueueRole.NONE : calls.roleOf(call);
        if (role.isAddition()) {
            boolean isSame = !addsElements || databaseOfElements == step.database();
            databaseOfElements = isSame ? step.database() : KeySelection.ANY_DATABASE;
            addsElements = true;
        }
        isOfWorker = movesJob(call, role)
                || (call != null && role.isRemoval()
                        && WorkerKeys.includes(call.arguments().getFirst(), role));
        for (var key : command.keys()) {
            if (inspections++ >= INSPECTIONS_MAX) return;
            isOfWorker |= WorkerKeys.includes(key, role);
            storedIds.add(JobPayloads.idOfKey(key));
        }
        if (call != null && (role.isAddition() || call.signature().redisName().equals("hset")))
            onElements(call, role);
    }

    /// Each script of Dramatiq begins with the ID of its process. Only a worker's process polls, and it
    /// also enqueues the delayed messages, which look like a producer's.
    private void followDramatiq(StoreCall call) {
        var name = call.signature().redisName();
        if (name.equals("zadd") && WorkerKeys.holdsProcessIds(call.arguments().getFirst())) {
            processId = JobPayloads.idIn(call.arguments().getLast());
        } else if (name.equals("lpop") && processId != JobPayloads.NO_ID) {
            isOfWorker = true;
            if (!takenIds.contains(processId)) takenIds.add(processId);
        }
    }

    /// The rotation of a list is no move of a job.
    private static boolean movesJob(@Nullable StoreCall call, QueueRole role) {
        return call != null && switch (role) {
            case GROUP_READ -> true;
            case LIST_MOVE -> !call.arguments().get(0).equals(call.arguments().get(1));
            default -> GROUP_COMMANDS.contains(call.signature().redisName());
        };
    }

    private void onElements(StoreCall call, QueueRole role) {
        var arguments = call.arguments();
        for (Bytes element : arguments.subList(1, arguments.size())) {
            if (isOfWorker || inspections++ >= INSPECTIONS_MAX) return;
            isOfWorker = JobPayloads.isFromWorker(call.signature().redisName(),
                    arguments.getFirst(), element);
            if (role.isAddition()) storedIds.add(JobPayloads.idIn(element));
        }
    }
}
