package org.bellwether.tests.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.bellwether.tests.harness.BellProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A strict build fails on a broken link or anchor, and on a page that the navigation lacks.
@Tag("long")
@Timeout(600)
class SiteTest {
    private static final String PROGRAM = "TEST_MKDOCS";
    private static final Pattern RUNBOOK = Pattern.compile("runbook_url: .*/(docs/\\S+)");

    @Test
    void siteBuildsWithoutWarnings_andItsSearchHasEachRunbook(@TempDir Path site)
            throws IOException {
        var mkdocs = System.getenv(PROGRAM);
        assumeTrue(mkdocs != null, "set " + PROGRAM + " to the path of mkdocs");
        try (var build = BellProcess.startAs(List.of(mkdocs), "build", "--strict", "--config-file",
                "../mkdocs.yml", "--site-dir", site.toString())) {
            assertEquals(0, build.awaitExitWithin(Duration.ofMinutes(5)), build::text);
        }
        var index = Files.readString(site.resolve("search/search_index.json"));
        var runbooks = RUNBOOK
                .matcher(Files.readString(Path.of("../packaging/monitoring/alerts.yml"))).results()
                .map(link -> link.group(1).replace(".md#", ".html#")).toList();
        assertFalse(runbooks.isEmpty());
        runbooks.forEach(link -> assertTrue(index.contains('"' + link + '"'), link));
    }
}
