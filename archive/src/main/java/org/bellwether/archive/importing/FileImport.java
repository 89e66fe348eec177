package org.bellwether.archive.importing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import org.bellwether.api.Bytes;
import org.bellwether.archive.resp.KeyCounter;
import org.bellwether.redis.dump.RdbFileReader;
import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.toolkit.Words;

/// Loads an RDB file into the cluster.
public final class FileImport {
    private static final long REPORT_NANOS = Duration.ofMillis(200).toNanos();

    private FileImport() {}

    /// The file is read twice, so that damage or a key that does not fit changes nothing.
    ///
    /// @throws ImportException if it fails
    public static void load(Path file, ImportOptions options, ImportReporter reporter) {
        var counter = new KeyCounter();
        read(file, new KeyRules(options.excluded()).checking(counter),
                (progress, share) -> reporter
                        .progress(progress.describe("checking", counter.keys, share)));
        var name = "file " + Words.shown(Bytes.utf8(String.valueOf(file.getFileName())).array());
        try (var run = new ImportRun(name, List.of(), options, reporter)) {
            var clock = new CopyProgress();
            run.writer.add(ImportedCommand.of(0, "FLUSHALL"));
            var copy = run.newCopy(false);
            read(file, run.rules.checking(copy), (progress, share) -> reporter
                    .progress(progress.describe("loading", run.copiedKeys.sum(), share)
                            + run.rules.longKey));
            copy.flush();
            run.writer.end();
            run.reportExcluded();
            reporter.say(
                    "imported %,d keys in %.1f s".formatted(run.copiedKeys.sum(), clock.seconds()));
        }
    }

    /// @param report is called now and then, with the share of the file that was read
    static void read(Path file, RdbFileReader.Visitor visitor,
            BiConsumer<CopyProgress, Double> report) {
        var progress = new CopyProgress();
        try (var in = Files.newInputStream(file)) {
            long size = Files.size(file);
            long[] done = {0};
            long[] reportedNanos = {System.nanoTime()};
            new RdbFileReader((into, at, countMax) -> {
                if (System.nanoTime() - reportedNanos[0] > REPORT_NANOS) {
                    reportedNanos[0] = System.nanoTime();
                    report.accept(progress, (double) done[0] / size);
                }
                try {
                    int count = in.read(into, at, countMax);
                    done[0] += count;
                    return count;
                } catch (IOException broken) {
                    throw ImportException.unavailable("cannot read " + file, broken);
                }
            }, size, visitor).read();
        } catch (IOException broken) {
            throw ImportException.unavailable("cannot read " + file, broken);
        } catch (RdbFormatException damaged) {
            throw ImportException.refused(file + ", " + damaged.getMessage());
        }
    }
}
