package org.bellwether.server.metrics;

import java.util.LinkedHashSet;
import java.util.List;
import org.bellwether.frontend.security.Access;
import org.bellwether.resp.statistics.FailingScripts;

/// Makes a series for each script that keeps exceeding a limit.
final class FailingScriptSampler {
    private FailingScriptSampler() {}

    static void sample(Samples samples, List<FailingScripts.Failure> failures, Access scraper) {
        var series = new LinkedHashSet<List<String>>();
        for (var failure : failures) {
            var use = failure.use();
            series.add(List.of(use.script().toString(), Integer.toString(use.database()),
                    use.isVisibleTo(scraper) ? use.key().toString() : "", failure.limit().label()));
        }
        if (series.isEmpty()) series.add(List.of("", "", "", ""));
        for (var labels : series) {
            samples.gauge("bellwether_script_failing",
                    "Whether a script keeps exceeding a limit, on any node.", !failures.isEmpty(),
                    "script", labels.get(0), "database", labels.get(1), "key", labels.get(2),
                    "limit", labels.get(3));
        }
    }
}
