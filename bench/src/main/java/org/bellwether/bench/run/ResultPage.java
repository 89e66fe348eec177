package org.bellwether.bench.run;

import java.util.Map;
import java.util.Objects;
import java.util.HashMap;
import java.nio.file.Path;
import java.nio.file.Files;
import java.io.IOException;
import java.util.regex.Pattern;
import static java.nio.charset.StandardCharsets.UTF_8;

/// Collects the figures of a run, and writes them into the text of the resource `results.md`.
final class ResultPage {
    private static final Pattern PLACE = Pattern.compile("\\{\\{([a-z]+)}}");

    private final Map<String, String> parts = new HashMap<>();
    private final Map<String, String> charts = new HashMap<>();

    /// Fills the place `{{name}}`.
    void put(String name, Object text) {
        parts.put(name, text.toString());
    }

    void putChart(String file, String svg) {
        charts.put(file, svg);
    }

    /// Leaves out the sections whose figures are missing, and returns the page's file.
    Path write(Path folder) throws IOException {
        String template;
        try (var in = Objects.requireNonNull(ResultPage.class.getResourceAsStream("/results.md"))) {
            template = new String(in.readAllBytes(), UTF_8);
        }
        var page = new StringBuilder();
        for (var section : template.split("(?m)^(?=## )", -1)) {
            var places = PLACE.matcher(section).results().map(each -> each.group(1)).toList();
            if (!parts.keySet().containsAll(places)) continue;
            var text = section;
            for (var place : places)
                text = text.replace("{{" + place + "}}", Objects.requireNonNull(parts.get(place)));
            page.append(text);
        }
        Files.createDirectories(folder);
        for (var chart : charts.entrySet())
            Files.writeString(folder.resolve(chart.getKey()), chart.getValue());
        return Files.writeString(folder.resolve("RESULTS.md"), page.toString().strip() + "\n");
    }
}
