package org.bellwether.node.membership;

import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.NodeId;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.membership.SuccessorRanking.Demand;
import org.bellwether.raft.Event;
import org.bellwether.raft.Raft;

/// Chooses the successor of this leader by the [SuccessorRanking], and keeps the handovers that the
/// node starts by itself within one [HandoverBudget].
final class Handovers {
    private final Loop loop;
    private final NodeContext context;
    private final SuccessorSurvey survey;
    private final HandoverBudget budget;
    /// The order that Raft has.
    private List<NodeId> order = List.of();

    Handovers(Loop loop, NodeContext context, SuccessorSurvey survey, HandoverBudget budget) {
        this.loop = loop;
        this.context = context;
        this.survey = survey;
        this.budget = budget;
    }

    /// Gives Raft the current order, for the handovers that need no more than the best there is.
    void rank(Raft raft) {
        var latest = SuccessorRanking.order(survey.ofFollowers(raft, loop.nanoTime()));
        if (latest.equals(order)) return;
        order = latest;
        context.handle(new Event.Successors(latest));
    }

    /// Starts a handover if the budget allows one, and a voter meets the demand.
    ///
    /// @param starting receives the name of the successor
    void attempt(Raft raft, Demand demand, Consumer<String> starting) {
        if (budget.allows(loop.nanoTime())) insist(raft, demand, starting);
    }

    /// Works like [#attempt], even if the budget is spent.
    void insist(Raft raft, Demand demand, Consumer<String> starting) {
        if (raft.transferring()) return;
        var next = SuccessorRanking.best(survey.ofFollowers(raft, loop.nanoTime()), demand);
        if (next == null) return;
        budget.spend(loop.nanoTime());
        starting.accept(raft.membership().nameOf(next));
        context.handle(new Event.Transfer(next));
    }
}
