package org.bellwether.resp.collections;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.bellwether.resp.RespClient;

/// A command or a subcommand with the syntax that a real Redis reports in `COMMAND DOCS`.
///
/// @param name lower case, such as `hset` or `xgroup|create`
record DocumentedCommand(String name, String group, List<Parameter> parameters) {
    /// One node of the syntax.
    ///
    /// @param type  such as `key`, `integer`, `double`, `string`, `pattern`, `pure-token`, `oneof` or `block`
    /// @param token the word before the value; empty if there is none
    record Parameter(String name, String type, String token, List<?> flags, List<Parameter> parts) {
        Stream<String> tokens() {
            return Stream.concat(token.isEmpty() ? Stream.empty() : Stream.of(token),
                    parts.stream().flatMap(Parameter::tokens));
        }
    }

    /// Chooses the value of a parameter.
    interface Values {
        String of(String command, Parameter parameter);
    }

    /// @param redis a client that uses version 2 of the protocol
    static List<DocumentedCommand> all(RespClient redis) throws IOException {
        var commands = new ArrayList<DocumentedCommand>();
        addAll(redis.say("COMMAND DOCS"), commands);
        return commands;
    }

    private static void addAll(Object reply, List<DocumentedCommand> commands) {
        fields(reply).forEach((name, each) -> {
            var docs = fields(each);
            if (docs.containsKey("subcommands")) {
                addAll(docs.get("subcommands"), commands);
            } else {
                commands.add(new DocumentedCommand(name, String.valueOf(docs.get("group")),
                        parameters(docs)));
            }
        });
    }

    private static List<Parameter> parameters(Map<String, Object> parent) {
        return ((List<?>) parent.getOrDefault("arguments", List.of())).stream()
                .map(DocumentedCommand::fields)
                .map(docs -> new Parameter(String.valueOf(docs.get("name")),
                        String.valueOf(docs.get("type")), (String) docs.getOrDefault("token", ""),
                        (List<?>) docs.getOrDefault("flags", List.of()), parameters(docs)))
                .toList();
    }

    private static Map<String, Object> fields(Object reply) {
        var list = (List<?>) reply;
        var fields = new TreeMap<String, Object>();
        for (int i = 0; i < list.size(); i += 2)
            fields.put((String) list.get(i), list.get(i + 1));
        return fields;
    }

    /// Returns the words that begin the command.
    List<String> nameWords() {
        return List.of(name.split("\\|", -1));
    }

    List<String> tokens() {
        return parameters.stream().flatMap(Parameter::tokens).toList();
    }

    /// Returns a request that follows the syntax.
    List<String> sample(RandomGenerator random, Values values) {
        var sampler = new Sampler(name, random, values, 1 + random.nextInt(3),
                new ArrayList<>(nameWords()));
        parameters.forEach(sampler::add);
        return sampler.words;
    }

    /// @param repeats of everything that can be repeated, so that keys, weights and IDs match
    private record Sampler(String command, RandomGenerator random, Values values, int repeats,
            List<String> words) {
        void add(Parameter parameter) {
            if (parameter.flags.contains("+optional") && random.nextInt(5) < 3) return;
            int times = parameter.flags.contains("+multiple") ? repeats : 1;
            for (int i = 0; i < times; i++) {
                boolean hasToken = i == 0 || parameter.flags.contains("+multiple_token");
                if (hasToken && !parameter.token.isEmpty()) words.add(parameter.token);
                addValue(parameter);
            }
        }

        private void addValue(Parameter parameter) {
            switch (parameter.type) {
                case "pure-token" -> {
                }
                case "block" -> parameter.parts.forEach(this::add);
                case "oneof" -> add(parameter.parts.get(random.nextInt(parameter.parts.size())));
                default -> words.add(parameter.name.matches("numkeys|numfields")
                        ? Integer.toString(repeats)
                        : values.of(command, parameter));
            }
        }
    }
}
