package org.bellwether.node.writes;

import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.bellwether.machine.Layers;
import org.bellwether.machine.Machine;
import org.bellwether.node.leases.LeaseSafeguards;
import org.bellwether.node.requests.SentRequests;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Storage;

/// The rules that keep clients from seeing a leader's [Layers] unless they are committed, leases
/// from ending early, and writes from running twice. It is not final,
/// so that the simulation can plant a bug in each.
public class WriteSafeguards extends LeaseSafeguards {
    /// Returns the layers with which a leader begins its term. Those of an earlier term may belong
    /// to entries that another leader has truncated.
    public Layers firstLayers(Machine machine, Storage tables) {
        return new Layers(machine, tables);
    }

    /// Whether the caller gets this outcome only after all that the write has seen is committed. A
    /// refusal shows the layers too.
    public boolean awaitsCommit(Outcome outcome) {
        return true;
    }

    /// Whether an entry has receipts for the earlier writes that have changed nothing too.
    public boolean logsUnchangedOutcomes() {
        return true;
    }

    /// Whether a sequence runs only after all of the one that it follows.
    public boolean checksPredecessors() {
        return true;
    }

    /// Whether a leader drops the forwarded writes behind one that it has failed.
    public boolean haltsFailedPipelines() {
        return true;
    }

    /// Returns the last entry that can have a fenced write, whether it is committed yet or not.
    public Position endOfFence(Raft raft) {
        return raft.last();
    }

    /// A snapshot has no receipts, so their absence proves nothing.
    public void snapshotInstalled(SentRequests sent) {
        sent.missedReceipts();
    }

    /// Proves that this node still led after it executed writes that have changed nothing.
    public void confirmLeadership(LeaderReads reads, Consumer<Outcome> done) {
        reads.confirm(done);
    }
}
