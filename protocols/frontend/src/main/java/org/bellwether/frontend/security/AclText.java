package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.bellwether.frontend.security.CommandKind.ADMIN;
import static org.bellwether.frontend.security.CommandKind.FLUSHALL;
import static org.bellwether.frontend.security.CommandKind.FLUSHDB;
import static org.bellwether.frontend.security.CommandKind.INFO;
import static org.bellwether.frontend.security.CommandKind.KEYS;
import static org.bellwether.frontend.security.CommandKind.METRICS;
import static org.bellwether.frontend.security.CommandKind.PUBSUB;
import static org.bellwether.frontend.security.CommandKind.READ;
import static org.bellwether.frontend.security.CommandKind.RESTORE;
import static org.bellwether.frontend.security.CommandKind.SCRIPTING;
import static org.bellwether.frontend.security.CommandKind.SORT;
import static org.bellwether.frontend.security.CommandKind.SORT_RO;
import static org.bellwether.frontend.security.CommandKind.SWAPDB;
import static org.bellwether.frontend.security.CommandKind.WRITE;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// Writes the permissions of a user as rules of `ACL SETUSER`, and has the words that this command
/// takes. Each char of a text stands for one byte.
public final class AclText {
    /// The categories and commands that can be allowed and forbidden, without `+` or `-`.
    public static final Map<String, Set<CommandKind>> COMMANDS = allWords();
    /// The words in the order in which they are written, each with the kind that decides its sign. The categories of types
    /// stand between the two lists.
    private static final List<Map.Entry<String, CommandKind>> WRITTEN_FIRST = List.of(
            Map.entry("@admin", ADMIN), Map.entry("@read", READ), Map.entry("@write", WRITE));
    private static final List<Map.Entry<String, CommandKind>> WRITTEN_LAST = List.of(
            Map.entry("@pubsub", PUBSUB), Map.entry("@scripting", SCRIPTING),
            Map.entry("keys", KEYS), Map.entry("flushall", FLUSHALL),
            Map.entry("flushdb", FLUSHDB), Map.entry("info", INFO), Map.entry("sort", SORT),
            Map.entry("sort_ro", SORT_RO), Map.entry("restore", RESTORE),
            Map.entry("swapdb", SWAPDB), Map.entry("@metrics", METRICS));
    /// How the ID of a password begins, by which it is told from a SHA-256.
    public static final String ID_PREFIX = "0".repeat(16);
    public static final int DIGEST_DIGITS = 64;
    private static final String WILDCARDS = "*?[";

    private AclText() {}

    private static Map<String, Set<CommandKind>> allWords() {
        var words = new HashMap<String, Set<CommandKind>>();
        var reading = EnumSet.of(READ, KEYS, SORT_RO);
        var writing = EnumSet.of(WRITE, FLUSHALL, FLUSHDB, SORT, RESTORE, SWAPDB);
        for (var type : TypeCategory.ALL) {
            reading.add(type.reading());
            writing.add(type.writing());
            words.put(type.word(), Set.of("@list", "@set", "@sortedset").contains(type.word())
                    ? Set.of(type.reading(), type.writing(), SORT, SORT_RO)
                    : Set.of(type.reading(), type.writing()));
        }
        words.put("@all", EnumSet.complementOf(EnumSet.of(METRICS)));
        words.put("@read", reading);
        words.put("@write", writing);
        words.put("@dangerous",
                Set.of(ADMIN, KEYS, FLUSHALL, FLUSHDB, INFO, SORT, SORT_RO, RESTORE, SWAPDB));
        for (var kind : List.of(PUBSUB, ADMIN, SCRIPTING, METRICS))
            words.put("@" + kind.name().toLowerCase(Locale.ROOT), Set.of(kind));
        for (var kind : List.of(KEYS, FLUSHALL, FLUSHDB, INFO, SORT, SORT_RO, RESTORE, SWAPDB))
            words.put(kind.name().toLowerCase(Locale.ROOT), Set.of(kind));
        return Map.copyOf(words);
    }

    /// Returns what stands for a stored password where Redis shows its SHA-256. It cannot be used to log in or to test guesses,
    /// because it depends on the salt, which stays secret.
    public static String id(PasswordHash password) {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            digest.update(password.salt().array());
            return ID_PREFIX + HexFormat.of().formatHex(digest.digest(password.hash().array()))
                    .substring(ID_PREFIX.length());
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("Java has no SHA-256", missing);
        }
    }

    /// Returns all rules in printable ASCII, for lists and logs.
    public static String describe(AclRules acl) {
        var text = new StringBuilder();
        for (var part : List.of(keys(acl), channels(acl), acl.databases().toRule(),
                commands(acl))) {
            if (!part.isEmpty() && !text.isEmpty()) text.append(' ');
            for (int i = 0; i < part.length(); i++) {
                char letter = part.charAt(i);
                if (letter >= ' ' && letter < 0x7f)
                    text.append(letter);
                else
                    text.append("\\x").append(HexFormat.of().toHexDigits((byte) letter));
            }
        }
        return text.toString();
    }

    public static String commands(AclRules acl) {
        if (!acl.commandRules().isEmpty()) {
            return acl.commandRules().stream().map(CommandRule::toString)
                    .collect(Collectors.joining(" "));
        }
        var wanted = acl.commands();
        var words = new ArrayList<String>();
        var given = EnumSet.noneOf(CommandKind.class);
        boolean fromAll = wanted.contains(ADMIN) || wanted.containsAll(Set.of(READ, WRITE, PUBSUB));
        words.add(apply(fromAll, "@all", given));
        if (fromAll && Collections.disjoint(wanted, kinds("@dangerous")))
            words.add(apply(false, "@dangerous", given));
        words.addAll(rulesFor(WRITTEN_FIRST, wanted, given));
        words.addAll(rulesForTypes(wanted, given));
        words.addAll(rulesFor(WRITTEN_LAST, wanted, given));
        return String.join(" ", words);
    }

    /// @param given changed as by the returned rules
    private static List<String> rulesFor(List<Map.Entry<String, CommandKind>> words,
            Set<CommandKind> wanted, Set<CommandKind> given) {
        var rules = new ArrayList<String>();
        for (var word : words) {
            boolean isWanted = wanted.contains(word.getValue());
            if (isWanted != given.contains(word.getValue()))
                rules.add(apply(isWanted, word.getKey(), given));
        }
        return rules;
    }

    /// A type with only one half, as after `+@hash -@write`, needs a rule for the type and then one for the other half. That
    /// half is the same for all such types of a user, because only the later one of `@read` and `@write` can split a type.
    private static List<String> rulesForTypes(Set<CommandKind> wanted, Set<CommandKind> given) {
        var rules = new ArrayList<String>();
        boolean isDefault = wanted.contains(READ);
        String restored = null;
        for (var type : TypeCategory.ALL) {
            boolean reads = wanted.contains(type.reading());
            if (reads == wanted.contains(type.writing()) || isDefault != wanted.contains(WRITE))
                continue;
            rules.add(apply(!isDefault, type.word(), given));
            restored = reads == isDefault ? "@read" : "@write";
        }
        if (restored != null) rules.add(apply(isDefault, restored, given));
        for (var type : TypeCategory.ALL) {
            rules.addAll(rulesFor(List.of(Map.entry(type.word(), type.reading()),
                    Map.entry(type.word(), type.writing())), wanted, given));
        }
        return rules;
    }

    /// Allows or forbids the commands of a word in [#COMMANDS], and returns that rule.
    public static String apply(boolean allows, String word, Set<CommandKind> commands) {
        if (allows) {
            commands.addAll(kinds(word));
        } else if (word.equals("@all")) {
            commands.clear();
        } else {
            commands.removeAll(kinds(word));
        }
        return (allows ? "+" : "-") + word;
    }

    private static Set<CommandKind> kinds(String word) {
        return COMMANDS.getOrDefault(word, Set.of());
    }

    public static String keys(AclRules acl) {
        if (acl.covers(Permission.READ, Bytes.EMPTY) && acl.covers(Permission.WRITE, Bytes.EMPTY))
            return "~*";
        var reading = patterns(acl, Permission.READ).toList();
        var writing = patterns(acl, Permission.WRITE).toList();
        return patterns(acl, Permission.READ, Permission.WRITE)
                .map(pattern -> (!writing.contains(pattern)
                        ? "%R~"
                        : reading.contains(pattern) ? "~" : "%W~") + pattern)
                .collect(Collectors.joining(" "));
    }

    private static Stream<String> patterns(AclRules acl, Permission... permissions) {
        var wanted = List.of(permissions);
        return Stream.concat(
                acl.patterns().stream().filter(rule -> wanted.contains(rule.permission()))
                        .map(rule -> pattern(rule.prefix())),
                acl.globs().stream().filter(glob -> wanted.contains(glob.permission()))
                        .map(glob -> new String(glob.text().array(), ISO_8859_1)))
                .distinct();
    }

    public static String channels(AclRules acl) {
        if (acl.covers(Permission.CHANNEL, Bytes.EMPTY) && acl.databases().isAll()) return "&*";
        // `&*` replaces the patterns before it.
        return patterns(acl, Permission.CHANNEL)
                .sorted(Comparator.comparing(pattern -> !pattern.equals("*"))).map("&"::concat)
                .collect(Collectors.joining(" "));
    }

    /// Spaces and control characters become `\xHH`, because spaces separate the rules.
    private static String pattern(Bytes prefix) {
        var text = new StringBuilder();
        for (byte each : prefix.array()) {
            char letter = (char) Byte.toUnsignedInt(each);
            if (letter <= ' ') {
                text.append("\\x").append(HexFormat.of().toHexDigits(each));
            } else {
                if (letter == '\\' || WILDCARDS.indexOf(letter) >= 0) text.append('\\');
                text.append(letter);
            }
        }
        return text.append('*').toString();
    }

    /// Returns null unless the pattern is a prefix with one star behind it.
    public static @Nullable Bytes prefix(String pattern) {
        if (!pattern.endsWith("*")) return null;
        var prefix = new StringBuilder();
        int end = pattern.length() - 1;
        for (int at = 0; at < end; at++) {
            char letter = pattern.charAt(at);
            if (WILDCARDS.indexOf(letter) >= 0) return null;
            if (letter == '\\') {
                if (++at == end) return null;
                letter = pattern.charAt(at);
                if (letter == 'x' && at + 2 < end && HexFormat.isHexDigit(pattern.charAt(at + 1))
                        && HexFormat.isHexDigit(pattern.charAt(at + 2))) {
                    letter = (char) HexFormat.fromHexDigits(pattern, at + 1, at + 3);
                    at += 2;
                }
            }
            prefix.append(letter);
        }
        return Bytes.wrap(prefix.toString().getBytes(ISO_8859_1));
    }
}
