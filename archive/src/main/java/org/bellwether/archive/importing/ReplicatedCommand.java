package org.bellwether.archive.importing;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.bellwether.api.Bytes;
import org.bellwether.redis.RedisCommands;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.Words;

/// A command that a primary has sent to its replicas. A few have forms that only a replica takes.
final class ReplicatedCommand {
    /// They change no keys. `PFCOUNT` only caches its result.
    private static final Set<String> IGNORED = Set.of("ping", "replconf", "publish", "spublish",
            "script", "pfcount");
    private static final Set<String> OF_MOVING_SLOTS = Set.of("restore-asking", "cluster",
            "trimslots");
    /// They change keys that they do not name, or in another database.
    private static final Set<String> OF_DATABASES = Set.of("flushall", "flushdb", "swapdb");
    private static final Set<String> OF_SEVERAL_KEYS = Set.of("del", "unlink", "mset");

    private final List<byte[]> words;
    private final Arguments arguments;
    private final String name;

    ReplicatedCommand(List<byte[]> words) {
        this.words = words;
        this.arguments = Arguments.of(words.toArray(byte[][]::new));
        this.name = arguments.text(0).toLowerCase(Locale.ROOT);
    }

    /// In lower case.
    String name() {
        return name;
    }

    int selectedDatabase() {
        return Integer.parseInt(arguments.text(1));
    }

    /// A module's command is taken to begin with its key.
    private List<Bytes> keys() {
        var definition = RedisCommands.ALL.table().find(arguments);
        if (definition != null && definition.spec().accepts(words.size()))
            return definition.spec().keysIn(arguments);
        return words.size() < 2 || IGNORED.contains(name) || name.equals("function")
                ? List.of()
                : List.of(arguments.bytes(1));
    }

    void addKeysTo(ChangedKeys changed, int database) {
        if (OF_DATABASES.contains(name)) changed.addAll();
        var keys = keys();
        keys.forEach(key -> changed.add(new DatabaseKey(database, key)));
        for (int i = 2; i < words.size() && (name.equals("move") || name.equals("copy")); i++) {
            if (name.equals("move") || i > 3 && arguments.is(i - 1, "db"))
                changed.add(new DatabaseKey(Integer.parseInt(arguments.text(i)), keys.getLast()));
        }
    }

    /// Returns a `FUNCTION` command that succeeds a second time too.
    List<byte[]> asRepeatable() {
        if (arguments.is(1, "load"))
            return Words.of("FUNCTION", "LOAD", "REPLACE", words.getLast());
        if (arguments.is(1, "restore") && !arguments.is(words.size() - 1, "flush"))
            return Words.of("FUNCTION", "RESTORE", words.get(2), "REPLACE");
        return words;
    }

    /// Returns the commands with the same effect in a cluster.
    ///
    /// @throws ImportException if there are none
    List<List<byte[]>> translate(KeyRules rules, ServerVersion source) {
        if (IGNORED.contains(name)) return List.of();
        if (OF_MOVING_SLOTS.contains(name)) throw RedisSource.slotsMoved();
        if (name.startsWith("eval")) {
            throw ImportException.refused("the source replicates scripts, and not their writes;"
                    + " set lua-replicate-commands to yes there, and begin again with --flush");
        }
        var keys = rules.excludesAny() ? keys() : List.<Bytes>of();
        if (keys.stream().anyMatch(rules::excludes)) return withoutExcluded(keys, rules);
        if (name.equals("set")) return ImportedCommand.inParts(words);
        if (name.equals("xclaim") && !source.isAtLeast7()) return ofOldClaim();
        return name.equals("xadd") || name.equals("xtrim") ? ofStream() : List.of(words);
    }

    /// `XCLAIM key group consumer 0 id TIME t RETRYCOUNT n …`. Redis 6.2 gives a deleted entry to the
    /// consumer, where later versions drop it.
    private List<List<byte[]>> ofOldClaim() {
        var key = words.get(1);
        var group = words.get(2);
        var id = words.get(5);
        var time = words.get(7);
        return List.of(words, Words.of("XRESTORE", key, "PENDING", group, id, time, words.get(9)),
                Words.of("XRESTORE", key, "CONSUMER", group, words.get(3), time, time, id));
    }

    private List<List<byte[]>> withoutExcluded(List<Bytes> keys, KeyRules rules) {
        if (keys.stream().allMatch(rules::excludes)) return List.of();
        if (!OF_SEVERAL_KEYS.contains(name)) {
            throw ImportException.refused("the source has run " + Words.shown(words.getFirst())
                    + " on " + Words.shown(keys.getFirst().array())
                    + " and other keys, of which --exclude leaves out only some");
        }
        int step = name.equals("mset") ? 2 : 1;
        var kept = new ArrayList<>(words.subList(0, 1));
        for (int i = 1; i < words.size(); i += step)
            if (!rules.excludes(arguments.bytes(i))) kept.addAll(words.subList(i, i + step));
        return List.of(kept);
    }

    /// The primary has made trimming exact, but left its `LIMIT`. And it sends `IDMP` with the ID that
    /// it has chosen, or with `*` if the message was a duplicate.
    private List<List<byte[]>> ofStream() {
        var kept = new ArrayList<>(words.subList(0, 2));
        List<byte[]> message = null;
        int at = 2;
        for (int length = optionWords(at); length > 0; at += length, length = optionWords(at)) {
            var option = words.subList(at, Math.min(words.size(), at + length));
            if (arguments.is(at, "idmp"))
                message = option.subList(1, option.size());
            else if (!arguments.is(at, "limit") && !arguments.is(at, "idmpauto"))
                kept.addAll(option);
        }
        if (name.equals("xadd") && arguments.is(at, "*")) return List.of();
        kept.addAll(words.subList(Math.min(at, words.size()), words.size()));
        return message == null
                ? List.of(kept)
                : List.of(kept, Words.of("XRESTORE", words.get(1), "MESSAGE", message.getFirst(),
                        message.getLast(), words.get(at)));
    }

    /// Returns the number of words in the option of `XADD` or `XTRIM` that begins here; 0 for none.
    private int optionWords(int at) {
        if (at >= words.size()) return 0;
        return switch (arguments.text(at).toLowerCase(Locale.ROOT)) {
            case "nomkstream", "keepref", "delref", "acked" -> 1;
            case "limit", "idmpauto" -> 2;
            case "idmp" -> 3;
            case "maxlen", "minid" ->
                arguments.is(at + 1, "=") || arguments.is(at + 1, "~") ? 3 : 2;
            default -> 0;
        };
    }
}
