package org.bellwether.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.function.Consumer;
import org.bellwether.api.Limits;
import org.bellwether.legacy.LegacyRules;
import org.bellwether.machine.DirectHost;
import org.bellwether.machine.Layers;
import org.bellwether.machine.Machine;
import org.bellwether.machine.MutationPayload;
import org.bellwether.machine.OpenEntry;
import org.bellwether.machine.Payload;
import org.bellwether.machine.WriteLimits;
import org.bellwether.redis.RedisCommands;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Stamp;

/// A state machine that executes writes as a leader does, or applies those of another one.
final class LeadingMachine {
    private static final WriteLimits LIMITS = new WriteLimits(
            Limits.DEFAULT.forWritesOf(Limits.WRITE_BYTES_MIN), 1 << 20);

    final MemoryStorage tables = new MemoryStorage();
    final Machine machine = new Machine(tables, RedisCommands.ALL, LegacyRules.ALL);

    LeadingMachine(int version, long millis) {
        apply(Payload.upgrade(version, new Stamp(millis, millis)));
    }

    void apply(byte[] payload) {
        machine.apply(tables.appliedIndex() + 1, payload);
    }

    OpenEntry open(long millis, Layers layers) {
        return open(millis, new DirectHost(layers));
    }

    OpenEntry open(long millis, DirectHost host) {
        return machine.open(host.rows(), new Stamp(millis, millis), LIMITS, host).get();
    }

    /// Executes and applies one entry, and returns its payload.
    byte[] lead(long millis, Consumer<OpenEntry> writes) {
        var entry = open(millis, new Layers(machine, tables));
        writes.accept(entry);
        var executed = entry.finish();
        var payload = MutationPayload.whole(executed.stamp(), executed.mutations());
        apply(payload);
        if (executed.layer() != null) {
            assertEquals(executed.layer().rows().metadata().checksum(),
                    tables.metadata().checksum(), "the replay gives the rows of the execution");
        }
        return payload;
    }
}
