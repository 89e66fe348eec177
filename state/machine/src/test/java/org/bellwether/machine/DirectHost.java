package org.bellwether.machine;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Executes writes on the test's own thread, without a budget.
public record DirectHost(Layers rows, TurnBudget budget) implements WriteHost {
    public DirectHost(Layers rows) {
        this(rows, TurnBudget.unlimited());
    }

    /// Executes a command as a leader does, and applies its entry.
    ///
    /// @param log gets the payload of that entry
    public static Outcome execute(Machine machine, Storage tables, Stamp stamp, Command command,
            Consumer<byte[]> log) {
        var layers = new Layers(machine, tables);
        var limits = new WriteLimits(Limits.DEFAULT.forWritesOf(Limits.WRITE_BYTES_MIN), 1 << 20);
        var entry = machine.open(layers, stamp, limits, new DirectHost(layers)).get();
        var outcome = entry.perform(command, (_, _) -> Bytes.EMPTY);
        var executed = entry.finish();
        var payload = MutationPayload.whole(executed.stamp(), executed.mutations());
        machine.apply(tables.appliedIndex() + 1, payload);
        log.accept(payload);
        return outcome;
    }

    @Override
    public <T extends @Nullable Object> T withLoop(Supplier<T> task) {
        return task.get();
    }

    /// The view stays open, which tables in memory allow.
    @Override
    public View view() {
        return rows.prepareView().get();
    }
}
