package org.bellwether.request;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.StoreRequest;
import org.jspecify.annotations.Nullable;

/// The requests that are on their way to the leader as one `Sequence`.
final class SentSequence {
    private static final Outcome READ_LOST = new Outcome.Overloaded(Outcome.Busy.NO_LEADER,
            "no leader confirmed the read in time");

    final long id;
    final List<OrderedRequest> requests;
    final List<StoreRequest> steps;
    /// Null until the store has answered.
    @Nullable
    Outcome outcome;
    /// The messages before this index go through the log, or that request would overtake them.
    private final int lastPublisher;

    SentSequence(long id, List<OrderedRequest> requests) {
        this.id = id;
        this.requests = requests;
        this.steps = new ArrayList<>(requests.size());
        int last = requests.size() - 1;
        while (last > 0 && !requests.get(last).mayPublish())
            last--;
        this.lastPublisher = last;
        for (int i = 0; i < requests.size(); i++)
            if (hasStep(i)) steps.add(requests.get(i).joinSequence());
    }

    private boolean hasStep(int index) {
        return index < lastPublisher || requests.get(index).kind() != OrderedRequest.Kind.MESSAGE;
    }

    /// Whether a message stays out of the log.
    boolean hasDirectMessage() {
        return steps.size() < requests.size();
    }

    /// Passes on the outcomes of the first steps, and returns how many requests are done.
    int answer(List<Outcome> outcomes) {
        var next = outcomes.iterator();
        for (int i = 0; i < requests.size(); i++) {
            if (!hasStep(i))
                requests.get(i).start();
            else if (next.hasNext())
                requests.get(i).accept(next.next());
            else
                return i;
        }
        return requests.size();
    }

    /// Like [#answer], for a sequence that may have run. A read before a write fails: if it ran
    /// again, it could see that write.
    ///
    /// @param isFollowed whether another sequence is on its way
    int answerInDoubt(Outcome unknown, boolean isFollowed) {
        var all = steps.stream().map(step -> step instanceof Read ? READ_LOST : unknown).toList();
        return answer(isFollowed ? all : all.subList(0, all.lastIndexOf(unknown) + 1));
    }
}
