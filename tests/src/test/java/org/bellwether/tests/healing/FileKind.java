package org.bellwether.tests.healing;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The files of a data directory. Each belongs to the first kind that matches its path.
enum FileKind {
    SST("tables/state-\\d+/\\d+\\.sst"), MANIFEST("tables/state-\\d+/MANIFEST-\\d+"), CURRENT(
            "tables/state-\\d+/CURRENT"), ACTIVE("tables/active"), STATE(
                    "tables/state-\\d+"), SEGMENT(
                            "log/log-\\d+"), BASE("log/base"), BALLOT("log/ballot"),
    /// Those that hold no data, such as `OPTIONS`, `cluster`, `reserve`, `seat`, `scrub`, the locks
    /// and the audit log. A new file of the product belongs here without a change of the test.
    OTHER("(?!set-aside).*");

    private final Pattern path;

    FileKind(String path) {
        this.path = Pattern.compile(path);
    }

    /// Whether the node may have to return under a new ID.
    boolean isOfLog() {
        return this == SEGMENT || this == BASE || this == BALLOT;
    }

    /// Returns them sorted. The node may be running.
    List<Path> filesIn(Path dir) {
        return allIn(dir).stream().filter(file -> file.toFile().isDirectory() == (this == STATE))
                .filter(file -> Stream.of(values())
                        .filter(kind -> kind.path.matcher(dir.relativize(file).toString())
                                .matches())
                        .limit(1).anyMatch(this::equals))
                .sorted().toList();
    }

    /// Unlike `Files.walk`, this tolerates files that are deleted meanwhile.
    static List<Path> allIn(Path dir) {
        var all = new ArrayList<Path>();
        File[] children = dir.toFile().listFiles();
        if (children == null) return all;
        for (var child : children) {
            all.add(child.toPath());
            all.addAll(allIn(child.toPath()));
        }
        return all;
    }
}
