package org.bellwether.lua;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Generates text from rules of the form `NAME = first | second`, where `<NAME>` refers to a rule.
/// Below a certain depth the first alternative is taken, so it must lead to an end.
final class TextGrammar {
    private static final int DEPTH_MAX = 7;

    private final Map<String, List<String>> rules = new HashMap<>();
    private final Random random;

    TextGrammar(Random random, String text) {
        this.random = random;
        for (String line : text.lines().toList()) {
            int equals = line.indexOf(" = ");
            rules.computeIfAbsent(line.substring(0, equals), _ -> new ArrayList<>())
                    .addAll(List.of(line.substring(equals + 3).split(" \\| ", -1)));
        }
    }

    List<String> generate(String template, int count) {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            var text = new StringBuilder();
            expand(template, 0, text);
            texts.add(text.toString().replace('¶', '\n'));
        }
        return texts;
    }

    private void expand(String template, int depth, StringBuilder text) {
        int at = 0;
        while (at < template.length()) {
            int end = template.charAt(at) == '<' ? template.indexOf('>', at) : -1;
            List<String> choices = end < 0 ? null : rules.get(template.substring(at + 1, end));
            if (choices == null) {
                text.append(template.charAt(at++));
            } else {
                expand(choices.get(depth > DEPTH_MAX ? 0 : random.nextInt(choices.size())),
                        depth + 1, text);
                at = end + 1;
            }
        }
    }
}
