package org.bellwether.server.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.KeyChange;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.RedisCall;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.RedisSignature;
import org.bellwether.api.Revision;
import org.bellwether.api.StoreCall;
import org.bellwether.legacy.LegacyRules;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.redis.RedisCommands;
import org.bellwether.request.RequestDescription;
import org.bellwether.request.RequestPart;
import org.bellwether.request.RulesVersion;
import org.bellwether.storage.MemoryStorage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Checks what definitions say about keys against what the calls of the recorded log do.
/// Permissions depend on that.
class RecordedKeysTest {
    private static Recording recording;

    @BeforeAll
    static void read() throws IOException {
        recording = Recording.read("version-4");
    }

    private static List<RequestPart> parts(Recording.Entry entry) {
        return Payload.decode(entry.payload(), RedisCommands.ALL).commands().stream()
                .flatMap(command -> RequestDescription.of(command).parts().stream()).toList();
    }

    @Test
    void everyChangedKeyIsDescribedAsWritten() {
        var storage = new MemoryStorage();
        var machine = new Machine(storage, RedisCommands.ALL, LegacyRules.ALL);
        var changed = new HashSet<Bytes>();
        machine.follow(new ChangedKeys(changed));
        int checked = 0;
        for (var entry : recording.entries()) {
            changed.clear();
            machine.apply(storage.appliedIndex() + 1, entry.payload());
            var parts = parts(entry);
            // Other entries remove what has expired.
            if (parts.isEmpty()) continue;
            checked += changed.size();
            parts.forEach(part -> part.keyUse().written().forEach(changed::remove));
            assertEquals(Set.of(), changed, entry.source());
        }
        assertTrue(checked > 1_000, "only " + checked + " changes");
    }

    /// Released programs call the enum, which has no access to the definitions.
    @Test
    @SuppressWarnings("deprecation")
    void deprecatedEnumAgreesWithTheDefinitions() {
        var unseen = EnumSet.allOf(RedisCommand.class);
        for (var entry : recording.entries()) {
            for (var part : parts(entry)) {
                var call = part.call();
                if (call == null) continue;
                var command = RedisCommand.valueOf(call.signature().name());
                var released = new RedisCall(command, call.arguments(), call.isResp3()).storeCall();
                assertEquals(described(call), described(released), entry.source());
                assertSame(call.signature(), RedisCommands.ALL.definitionOf(released));
                unseen.remove(command);
            }
        }
        assertEquals(Set.of(), unseen);
    }

    /// The decoder of version 4 stops a node at another number of arguments.
    @Test
    @SuppressWarnings("deprecation")
    void otherAritiesThanTheReleasedOnesNeedLaterRules() {
        for (var released : RedisCommand.values()) {
            var defined = Objects.requireNonNull(RedisCommands.ALL.find(released.name()));
            for (int count = 1; count < 12; count++) {
                if (!accepts(defined, count)) {
                    assertFalse(accepts(released, count), released + " with " + count);
                } else if (!accepts(released, count)) {
                    var arguments = Collections.nCopies(count - 1, Bytes.EMPTY);
                    assertTrue(defined.firstVersion(arguments) > RulesVersion.V4, released::name);
                }
            }
        }
    }

    private static boolean accepts(RedisSignature command, int count) {
        return command.arity() > 0 ? count == command.arity() : count >= -command.arity();
    }

    private static List<Object> described(StoreCall call) {
        var signature = call.signature();
        return List.of(signature.redisName(), signature.writes(), signature.onlyRemoves(),
                signature.takesPayload(), signature.waitForm(), Set.copyOf(call.keys()),
                Set.copyOf(call.keyUse().read()), Set.copyOf(call.keyUse().written()),
                call.keyUse().reach());
    }

    private record ChangedKeys(Set<Bytes> keys) implements ChangeFeed.Follower {
        @Override
        public void changed(KeyChange change) {
            keys.add(change.key());
        }

        @Override
        public void happened(KeyEvent event) {
            keys.add(event.key());
        }

        @Override
        public void cleared(Revision at) {
            // It names no key.
        }

        @Override
        public void jumped(Revision to) {
            // `SWAPDB` and `FLUSHDB` name no key.
        }
    }
}
