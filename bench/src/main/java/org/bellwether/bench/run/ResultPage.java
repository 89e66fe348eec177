package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/// Collects the figures of one part, and writes them into its sections of the resource `results.md`.
final class ResultPage {
    private static final Pattern PLACE = Pattern.compile("\\{\\{([a-z]+)}}");

    private final Map<String, String> parts = new HashMap<>();
    private final Map<String, String> charts = new HashMap<>();
    private final String origin;

    /// @param origin the sentence under each measured section, which names the commit
    ResultPage(String origin) {
        this.origin = origin;
    }

    /// Fills the place `{{name}}`.
    void put(String name, Object text) {
        parts.put(name, text.toString());
    }

    void putChart(String file, String svg) {
        charts.put(file, svg);
    }

    /// Replaces the sections that have all their figures, and keeps the others as they are in the
    /// directory's page. Returns that file.
    Path write(Path directory) throws IOException {
        var file = Files.createDirectories(directory).resolve("RESULTS.md");
        var earlier = sectionsOf(Files.exists(file) ? Files.readString(file) : "");
        var sections = new ArrayList<String>();
        sectionsOf(template()).forEach((heading, text) -> fill(text)
                .or(() -> Optional.ofNullable(earlier.get(heading))).ifPresent(sections::add));
        for (var chart : charts.entrySet())
            Files.writeString(directory.resolve(chart.getKey()), chart.getValue());
        return Files.writeString(file, String.join("\n\n", sections) + "\n");
    }

    private Optional<String> fill(String section) {
        var places = PLACE.matcher(section).results().map(each -> each.group(1)).toList();
        if (places.isEmpty()) return Optional.of(section);
        if (!parts.keySet().containsAll(places)) return Optional.empty();
        var text = section;
        for (var place : places)
            text = text.replace("{{" + place + "}}", Objects.requireNonNull(parts.get(place)));
        return Optional.of(text + "\n\n*" + origin + "*");
    }

    private static Map<String, String> sectionsOf(String page) {
        var byHeading = new LinkedHashMap<String, String>();
        for (var section : page.split("(?m)^(?=## )", -1))
            byHeading.put(section.lines().findFirst().orElse(""), section.strip());
        return byHeading;
    }

    private static String template() throws IOException {
        try (var in = Objects.requireNonNull(ResultPage.class.getResourceAsStream("/results.md"))) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
