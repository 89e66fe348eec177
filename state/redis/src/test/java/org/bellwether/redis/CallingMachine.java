package org.bellwether.redis;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.Command;
import org.bellwether.api.KeyChange;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.legacy.LegacyRules;
import org.bellwether.machine.CommandCodec;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.request.RulesVersion;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Stamp;

/// A state machine that takes commands of Redis as lines, with a date that the test sets.
public final class CallingMachine implements ChangeFeed.Follower {
    public static final long START_MILLIS = 1_700_000_000_000L;

    public final MemoryStorage storage = new MemoryStorage();
    public final Machine machine = new Machine(storage, RedisCommands.ALL, LegacyRules.ALL);
    private final List<String> events = new ArrayList<>();
    private Stamp now = new Stamp(START_MILLIS, START_MILLIS);
    private long seed;

    public CallingMachine() {
        machine.apply(1, Payload.upgrade(RulesVersion.NEWEST, now));
        machine.follow(this);
    }

    /// Returns the strings and numbers of the reply, separated by spaces; or the error.
    public String say(String line) {
        var words = line.split(" ", -1);
        var call = Calls.of(words[0],
                Arrays.copyOfRange(words, 1, words.length));
        var outcome = call.signature().writes()
                ? apply(new Command.DefinedCall(call))
                : machine.read(new Read.DefinedQuery(call, 0, seed++));
        if (outcome instanceof Outcome.Refused(var why))
            return why instanceof Refusal.Rejected(var error) ? error : why.toString();
        return ((Result.Output) outcome.orThrow().result()).bytes().toUtf8().lines()
                .map(each -> each.equals("$-1") ? "null" : each)
                .filter(each -> !each.startsWith("*") && !each.startsWith("$"))
                .map(each -> each.startsWith(":") ? each.substring(1) : each)
                .collect(Collectors.joining(" "));
    }

    public List<String> words(String line) {
        var reply = say(line);
        return reply.isEmpty() ? List.of() : List.of(reply.split(" ", -1));
    }

    public Outcome apply(Command command) {
        return machine.apply(storage.appliedIndex() + 1,
                Payload.of(now, List.of(CommandCodec.encode(command)))).getFirst();
    }

    public long dateMillis() {
        return storage.metadata().stamp().dateMillis();
    }

    /// Changes the date with an entry that runs no timer.
    public void pass(long millis) {
        now = new Stamp(now.elapsedMillis(), now.dateMillis() + millis);
        machine.apply(storage.appliedIndex() + 1, Payload.expiredKeys(now, List.of()));
    }

    /// Applies the entry that a leader appends at a tick.
    ///
    /// @return whether there was anything to do
    public boolean tick() {
        var due = storage.expiredKeys(storage.metadata().stamp(), Limits.DUE_KEYS_MAX);
        boolean hasWork = !due.isEmpty() || machine.catalog().hasGarbage();
        machine.apply(storage.appliedIndex() + 1, Payload.expiredKeys(now, due));
        return hasWork;
    }

    /// Returns the number of ticks until nothing is due.
    public int tickUntilIdle() {
        int ticks = 0;
        while (tick())
            assertTrue(++ticks < 1000, "the timer does not end");
        return ticks;
    }

    /// Returns the names of the events since the last call.
    public String events() {
        var names = String.join(" ", events);
        events.clear();
        return names;
    }

    /// Repeats a text for each number, which replaces `#`.
    public static String numbered(String format, int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> format.replace("#", Integer.toString(i)))
                .collect(Collectors.joining(" "));
    }

    @Override
    public void happened(KeyEvent event) {
        events.add(event.name());
    }

    @Override
    public void changed(KeyChange change) {}

    @Override
    public void cleared(Revision at) {}

    @Override
    public void jumped(Revision to) {}
}
