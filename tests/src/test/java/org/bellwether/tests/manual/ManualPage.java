package org.bellwether.tests.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The commands of one page of the manual, from its blocks of `sh` and `console`.
///
/// An HTML comment before a block can say `untested: REASON`, or `Ctrl-C`: the nodes that the earlier
/// blocks started are stopped first, as the text asks for.
public record ManualPage(List<Step> steps) {
    private static final Pattern BLOCK = Pattern.compile(
            "(?ms)(?:^<!-- (untested: [^>]+|Ctrl-C) -->\\s+)?^ *```(sh|console)\\n(.*?)^ *```$");
    /// A newline outside the text between `<<END` and `END`.
    private static final Pattern NEXT_COMMAND = Pattern.compile(
            "\\n(?!(?:(?!<<END)[\\s\\S])*^END$)",
            Pattern.MULTILINE);
    private static final Pattern CONTINUED = Pattern.compile(" *\\\\\\n\\s*");

    /// @param output the lines that the page shows below the command; empty if it shows none
    /// @param stops  whether all running nodes are stopped before the command
    public record Step(String command, String output, boolean stops) {}

    /// Returns the text of the only block that has this language and contains this part.
    public static String block(Path file, String language, String part) throws IOException {
        var found = Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```$")
                .matcher(Files.readString(file)).results().map(block -> block.group(1))
                .filter(text -> text.contains(part)).toList();
        if (found.size() != 1)
            throw new AssertionError(file + " has " + found.size() + " blocks with " + part);
        return found.getFirst();
    }

    public static ManualPage read(Path file) throws IOException {
        var steps = new ArrayList<Step>();
        var blocks = BLOCK.matcher(Files.readString(file));
        while (blocks.find()) {
            var note = blocks.group(1) == null ? "" : blocks.group(1);
            if (note.startsWith("untested")) continue;
            boolean stops = !note.isEmpty();
            var text = CONTINUED.matcher(blocks.group(3)).replaceAll(" ").strip();
            boolean isScript = blocks.group(2).equals("sh");
            for (var each : isScript
                    ? NEXT_COMMAND.split(text)
                    : text.substring(2).split("\\n\\$ ")) {
                int end = isScript ? -1 : each.indexOf('\n');
                steps.add(new Step(end < 0 ? each.strip() : each.substring(0, end),
                        end < 0 ? "" : each.substring(end + 1), stops));
                stops = false;
            }
        }
        return new ManualPage(steps);
    }
}
