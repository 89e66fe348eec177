package org.bellwether.resp.statistics;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.bellwether.fields.FieldWriter;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.Permission;
import org.bellwether.resp.nodes.NodeNotices;
import org.bellwether.resp.nodes.NodeNotices.Topic;

/// Knows the scripts that keep exceeding a limit, for `bell status` and an alert. A job library
/// repeats such a script for ever, and often shows its error nowhere.
///
/// The node of the client tells all others, so that each knows the failures of the whole cluster. A
/// success clears nothing, because a library uses one script for large and for small work.
public final class FailingScripts {
    /// A script keeps failing from its second failure within this time, and is forgotten after it.
    static final Duration REMEMBERED = Duration.ofMinutes(10);
    static final int SCRIPTS_MAX = 32;
    /// Failures that follow each other faster count as one, which limits the notices.
    private static final long COUNTED_EVERY_NANOS = Duration.ofSeconds(1).toNanos();

    private final LongSupplier nanos;
    /// The latest failure last.
    private final SequencedMap<Use, Failure> failures = new LinkedHashMap<>();
    private Consumer<FieldWriter> tellOthers = _ -> {};

    /// A script with the data that it works on.
    ///
    /// @param script its SHA-1, or the name of a function
    /// @param key    its first one; empty if it declares none
    public record Use(Bytes script, int database, Bytes key) {
        /// Whether a warning or a metric may show the key.
        public boolean isVisibleTo(Access reader) {
            return reader.in(database).allows(Permission.READ, key);
        }
    }

    /// The kinds of limits, by what removes the failure.
    public enum Limit {
        TIME("Raise --script-time if it is below 60s, or let the script do less in one call"), MEMORY(
                "Raise --memory-limit on all nodes, which allows writes of up to 512 MiB, or let the script do less in one call"), FIXED(
                        "No option raises this limit, so change the script or its data");

        private static final Pattern OF_ONE_ITEM = Pattern
                .compile("nested|\\((key|value|message|command|entry) of ");

        private final String remedy;

        Limit(String remedy) {
            this.remedy = remedy;
        }

        /// The leader reports most limits only as the text of the script's error.
        static Limit of(String excess) {
            if (excess.contains(" ms is over ")) return TIME;
            return OF_ONE_ITEM.matcher(excess).find() ? FIXED : MEMORY;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The latest failure of a script.
    ///
    /// @param excess names the limit
    public record Failure(Use use, String excess, long atNanos, boolean isRepeated) {
        public Limit limit() {
            return Limit.of(excess);
        }

        public String warning(Access reader) {
            boolean showsKey = !use.key.isEmpty() && use.isVisibleTo(reader);
            return "the script \"" + use.script + "\""
                    + (showsKey ? " on the key \"" + use.key + "\"" : "")
                    + " in database " + use.database + " keeps failing: " + excess + ". "
                    + limit().remedy + "; see docs/scripts.md";
        }
    }

    public FailingScripts(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /// Exchanges the failures with the other nodes.
    public void shareThrough(NodeNotices notices) {
        tellOthers = notice -> notices.peers().forEach(peer -> notices.send(peer, notice));
        notices.on(Topic.FAILED_SCRIPT,
                (_, in) -> remember(new Use(in.bytes(), in.u8(), in.bytes()), in.text()));
    }

    /// Counts the failure of a script of this node's clients.
    ///
    /// @param excess names the limit; it must not contain text of the client
    public void add(Use use, String excess) {
        if (!remember(use, excess)) return;
        tellOthers.accept(Topic.FAILED_SCRIPT.begin().bytes(use.script).u8(use.database)
                .bytes(use.key).text(excess));
    }

    /// Returns whether the failure counts.
    private boolean remember(Use use, String excess) {
        long now = nanos.getAsLong();
        forgetOld(now);
        var earlier = failures.get(use);
        if (earlier != null && now - earlier.atNanos < COUNTED_EVERY_NANOS) return false;
        if (earlier == null && failures.size() == SCRIPTS_MAX && !forgetSingleFailure())
            return false;
        failures.putLast(use, new Failure(use, excess, now, earlier != null));
        return true;
    }

    private void forgetOld(long nowNanos) {
        failures.values().removeIf(each -> nowNanos - each.atNanos > REMEMBERED.toNanos());
    }

    private boolean forgetSingleFailure() {
        var oldest = failures.values().stream().filter(each -> !each.isRepeated).findFirst();
        oldest.ifPresent(each -> failures.remove(each.use));
        return oldest.isPresent();
    }

    /// Returns the latest failure of each script that keeps failing.
    public List<Failure> repeated() {
        forgetOld(nanos.getAsLong());
        return failures.values().stream().filter(Failure::isRepeated).toList();
    }
}
