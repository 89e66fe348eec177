package org.bellwether.bench.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Expands the placeholders of `sweep.txt` for one run of a case. A *slot* is a position in the
/// pipeline. It has the same key and element before, in and after the timed commands.
final class SweepRequests {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$[a-z]+");
    private static final int PADDING_OFFSETS = 1 << 20;
    /// Random letters, so that compression favors neither system.
    private static final String PADDING = new SplittableRandom(1)
            .ints(3L * PADDING_OFFSETS, 'a', 'z' + 1).mapToObj(Character::toString)
            .collect(Collectors.joining());
    private static final int PLACES_PER_ROW = 150;

    private final SweepValue value;
    private final int run;
    private final Map<String, String> constants;

    /// The same commands for both systems, except for those that Redis lacks.
    record Encoded(TimedConnection.Batch ours, TimedConnection.Batch redis) {}

    /// @param run       greater than that of all earlier runs
    /// @param constants the placeholders that only a server can compute
    SweepRequests(SweepValue value, int run, Map<String, String> constants) {
        this.value = value;
        this.run = run;
        this.constants = constants;
    }

    Encoded encode(String template, int slots) {
        var ours = new ArrayList<List<String>>();
        var redis = new ArrayList<List<String>>();
        for (var command : commands(template, slots)) {
            int tilde = command.indexOf("~");
            ours.add(tilde < 0 ? command : command.subList(0, tilde));
            redis.add(command.subList(tilde + 1, command.size()));
        }
        var batch = TimedConnection.Batch.of(ours);
        return new Encoded(batch, ours.equals(redis) ? batch : TimedConnection.Batch.of(redis));
    }

    List<List<String>> commands(String template, int slots) {
        var tokens = List.of((template + " ;").strip().split(" +"));
        var commands = new ArrayList<List<String>>();
        for (int slot = 0; slot < slots; slot++) {
            var words = words(tokens, slot);
            int from = 0;
            for (int at = 0; at < words.size(); at++) {
                if (!words.get(at).equals(";")) continue;
                if (at > from) commands.add(words.subList(from, at));
                from = at + 1;
            }
        }
        return commands;
    }

    private List<String> words(List<String> tokens, int slot) {
        int elements = value.elements();
        // The slots of a run get different elements, which are spread over the whole value.
        int index = (draw(run, elements) + slot * elements / SweepValue.PIPELINE) % elements;
        var words = new ArrayList<String>();
        for (int at = 0; at < tokens.size(); at++) {
            var token = tokens.get(at);
            if (!token.endsWith("{")) {
                words.add(expand(token, slot, index));
                continue;
            }
            var rest = tokens.subList(at + 1, tokens.size());
            var repeated = rest.subList(0, rest.indexOf("}"));
            int first = Character.isDigit(token.charAt(0)) ? index : 0;
            for (int i = 0; i < repetitions(token); i++) {
                for (var each : repeated)
                    words.add(expand(each, slot, (first + i) % elements));
            }
            at += repeated.size() + 1;
        }
        return words;
    }

    private int repetitions(String token) {
        return switch (token) {
            case "n{" -> value.elements();
            case "half{" -> value.elements() / 2;
            default -> Integer.parseInt(token.replace("{", ""));
        };
    }

    private String expand(String token, int slot, int index) {
        var found = PLACEHOLDER.matcher(token);
        if (!found.find()) return token;
        return token.substring(0, found.start()) + valueOf(found.group(), slot, index)
                + expand(token.substring(found.end()), slot, index);
    }

    private Object valueOf(String placeholder, int slot, int index) {
        int serial = run * SweepValue.PIPELINE + slot;
        return switch (placeholder) {
            case "$key" -> value.key(slot);
            case "$few" -> value.smallestKey();
            case "$tmp" -> "tmp:" + slot;
            case "$n" -> value.elements();
            case "$half" -> value.elements() / 2;
            case "$elem" -> element(index, 0);
            case "$new" -> element(index, serial);
            case "$i" -> index;
            case "$next" -> index + 1;
            case "$serial" -> serial;
            case "$byte" -> draw(serial, value.bytes());
            case "$bit" -> draw(serial, value.bytes() * Byte.SIZE);
            case "$lon" -> index % PLACES_PER_ROW / 100.0;
            case "$lat" -> Math.floorDiv(index, PLACES_PER_ROW) / 100.0;
            default -> Objects.requireNonNull(constants.get(placeholder), placeholder);
        };
    }

    private String element(int index, int serial) {
        long number = (100_000L + index) * 100_000_000 + serial;
        var digits = Long.toString(number);
        int from = draw(number, PADDING_OFFSETS);
        return digits + PADDING.substring(from, from + value.bytes() - digits.length());
    }

    private static int draw(long seed, int bound) {
        return new SplittableRandom(seed).nextInt(bound);
    }
}
