package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A line of the resource `sweep.txt`, which explains the syntax, for one value.
///
/// @param pipeline how many times the timed commands are sent at once
record SweepCase(SweepValue value, String before, String timed, String after, int pipeline) {
    private static final Pattern SECTION = Pattern.compile("\\[(\\w+)] (.+) : (.+) : (.+)");
    private static final Pattern CASE = Pattern.compile("(\\* )?(?:(.+) >> )?(.+?)(?: << (.+))?");
    private static final Pattern CHOICE = Pattern.compile("\\w+(\\|\\w+)+");

    /// @param names of commands or families, or `all`
    /// @throws IllegalArgumentException if a name has no case
    static List<SweepCase> named(List<String> names) throws IOException {
        var all = all();
        for (var name : names) {
            if (all.stream().noneMatch(each -> each.isNamed(name)))
                throw new IllegalArgumentException("unknown command or family " + name);
        }
        return all.stream().filter(each -> names.stream().anyMatch(each::isNamed)).toList();
    }

    static List<SweepCase> all() throws IOException {
        var sections = resource().split("(?m)^(?=\\[)", -1);
        var cases = new ArrayList<SweepCase>();
        for (int i = 1; i < sections.length; i++)
            cases.addAll(parseSection("s" + i, linesOf(sections[i]), linesOf(sections[0])));
        return cases;
    }

    private static String resource() throws IOException {
        try (var in = Objects.requireNonNull(SweepCase.class.getResourceAsStream("/sweep.txt"))) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private static List<String> linesOf(String section) {
        return section.lines().filter(line -> !line.isBlank() && !line.startsWith("#"))
                .flatMap(SweepCase::choicesOf).toList();
    }

    private static Stream<String> choicesOf(String line) {
        var choice = CHOICE.matcher(line);
        return choice.find()
                ? Stream.of(choice.group().split("\\|")).map(choice::replaceFirst)
                : Stream.of(line);
    }

    private static List<SweepCase> parseSection(String name, List<String> lines,
            List<String> ofAnyType) {
        var head = SECTION.matcher(lines.getFirst());
        if (!head.matches()) throw new IllegalStateException("malformed: " + lines.getFirst());
        var cases = new ArrayList<SweepCase>();
        var sizes = head.group(2).split(" ", -1);
        for (int i = 0; i < sizes.length; i++) {
            var size = sizes[i].split("[x+]", -1);
            var value = new SweepValue(head.group(1), name, i, Integer.parseInt(size[0]),
                    Integer.parseInt(size[1]), head.group(3), head.group(4));
            var own = new ArrayList<>(lines.subList(1, lines.size()));
            if (sizes[i].endsWith("+")) own.addAll(ofAnyType);
            own.forEach(line -> cases.addAll(parseCase(line, value)));
        }
        return cases;
    }

    private static List<SweepCase> parseCase(String line, SweepValue value) {
        var parts = CASE.matcher(line);
        if (!parts.matches()) throw new IllegalStateException("malformed: " + line);
        var before = Objects.requireNonNullElse(parts.group(2), "");
        var after = Objects.requireNonNullElse(parts.group(4), "")
                + (line.contains("$tmp") ? " ; DEL $tmp" : "");
        return IntStream
                .of(1, parts.group(1) == null ? SweepValue.PIPELINE : value.linearPipeline())
                .distinct()
                .mapToObj(length -> new SweepCase(value, before, parts.group(3), after, length))
                .toList();
    }

    private boolean isNamed(String name) {
        return name.equals("all") || name.equals(value.family()) || times(name);
    }

    /// @param command such as `get` or `xinfo|groups`
    boolean times(String command) {
        return ("; " + timed + " ")
                .contains("; " + command.toUpperCase(Locale.ROOT).replace('|', ' ') + " ");
    }

    /// Returns the timed commands as Bellwether gets them.
    String title() {
        return timed.replaceAll(" ~ .*|\\$(?=\\w)", "");
    }
}
