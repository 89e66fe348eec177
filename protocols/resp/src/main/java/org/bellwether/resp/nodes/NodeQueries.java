package org.bellwether.resp.nodes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.NodeId;
import org.bellwether.resp.nodes.NodeNotices.Topic;

/// Asks all other nodes, and collects the answers of those that give one in time.
public final class NodeQueries {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeNotices notices;
    private final ScheduledExecutorService loop;
    private final Map<Long, Round> rounds = new HashMap<>();
    private long lastId;
    private Answerer answerer = (_, _, answer) -> answer.accept(Bytes.EMPTY);

    /// Answers a question of another node, now or later.
    @FunctionalInterface
    public interface Answerer {
        void answer(NodeId from, Bytes question, Consumer<Bytes> answer);
    }

    private record Round(Set<NodeId> awaited, List<Bytes> answers, Consumer<List<Bytes>> done,
            ScheduledFuture<?> timer) {}

    /// @param randomId keeps an answer to an earlier process of this node from fitting a question
    public NodeQueries(NodeNotices notices, ScheduledExecutorService loop, long randomId) {
        this.lastId = randomId;
        this.notices = notices;
        this.loop = loop;
        notices.on(Topic.QUESTION, (from, in) -> onQuestion(from, in.i64(), in.bytes()));
        notices.on(Topic.ANSWER, (from, in) -> onAnswer(from, in.i64(), in.bytes()));
    }

    /// Sets what answers the questions of other nodes.
    public void answerWith(Answerer newAnswerer) {
        answerer = newAnswerer;
    }

    /// @param done called once, possibly before this returns
    public void ask(Bytes question, Consumer<List<Bytes>> done) {
        long id = ++lastId;
        var awaited = new HashSet<NodeId>();
        for (var peer : notices.peers()) {
            if (notices.send(peer, Topic.QUESTION.begin().i64(id).bytes(question))
                    && !notices.isSilent(peer))
                awaited.add(peer);
        }
        if (awaited.isEmpty()) {
            done.accept(List.of());
            return;
        }
        rounds.put(id, new Round(awaited, new ArrayList<>(), done,
                loop.schedule(() -> end(id), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)));
    }

    private void onQuestion(NodeId from, long id, Bytes question) {
        answerer.answer(from, question,
                answer -> notices.send(from, Topic.ANSWER.begin().i64(id).bytes(answer)));
    }

    private void onAnswer(NodeId from, long id, Bytes answer) {
        var round = rounds.get(id);
        if (round == null || !round.awaited.remove(from)) return;
        round.answers.add(answer);
        if (round.awaited.isEmpty()) end(id);
    }

    private void end(long id) {
        var round = rounds.remove(id);
        if (round == null) return;
        round.timer.cancel(false);
        round.awaited.forEach(notices::onSilent);
        round.done.accept(round.answers);
    }
}
