package org.bellwether.cli.backup;

import java.nio.file.Path;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.FolderOwner;
import org.bellwether.server.offline.FolderCheck;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "check", description = {
        "Reads the log and the tables of a stopped node and lists all damage, with file and offset.",
        "Exits with 1 if it finds any."})
public final class CheckCommand implements Runnable {
    @Option(names = "--dir", required = true, paramLabel = "DIR",
            description = "The node's data folder.")
    private Path dir = Path.of("");

    @Override
    public void run() {
        try (var _ = FolderOwner.keep(dir)) {
            var report = FolderCheck.run(dir);
            System.out.println(report.summary());
            report.findings().forEach(System.out::println);
            if (!report.findings().isEmpty())
                throw new Failure(Exit.NO, "damage found: " + report.findings().size());
            System.out.println("no damage found");
        } catch (StartException refused) {
            throw new Failure(Exit.USAGE, FailureReason.of(refused));
        }
    }
}
