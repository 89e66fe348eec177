package org.bellwether.tests.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class LinksTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```$");
    /// A link within the repository: its file, which is empty for the same page, and its anchor.
    private static final Pattern LINK = Pattern.compile("]\\(([^):#\\s]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");

    @Test
    void eachLinkLeadsToAFileAndAHeadingThatExist() throws IOException {
        var broken = new ArrayList<String>();
        int links = 0;
        for (var page : pages()) {
            for (var link = LINK.matcher(prose(page)); link.find(); links++) {
                var file = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                var anchor = link.group(2);
                if (!Files.exists(file) || (anchor != null && !anchors(file).contains(anchor)))
                    broken.add(ROOT.relativize(page) + ": " + link.group().substring(1));
            }
        }
        assertTrue(links > 100, "only " + links + " links were found");
        assertEquals(List.of(), broken);
    }

    @Test
    void contentsListEveryPage() throws IOException {
        var contents = ROOT.resolve("docs/README.md");
        var listed = LINK.matcher(prose(contents)).results()
                .map(link -> contents.resolveSibling(link.group(1))).toList();
        assertEquals(List.of(contents), pages().stream()
                .filter(page -> page.startsWith(ROOT.resolve("docs"))
                        && !page.startsWith(ROOT.resolve("docs/adr")) && !listed.contains(page))
                .toList(), "add the other pages to docs/README.md and mkdocs.yml");
    }

    static List<Path> pages() throws IOException {
        var pages = new ArrayList<Path>();
        for (var directory : List.of("", "docs", "docs/adr", "docs/reference", "bench")) {
            try (var files = Files.newDirectoryStream(ROOT.resolve(directory), "*.md")) {
                files.forEach(pages::add);
            }
        }
        return pages;
    }

    private static String prose(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    /// Returns the anchors that GitHub makes of the headings.
    private static List<String> anchors(Path page) throws IOException {
        return HEADING.matcher(prose(page)).results().map(heading -> heading.group(1)
                .toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-')).toList();
    }
}
