package org.bellwether.cli.login;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.cli.options.Addresses;
import org.bellwether.cli.options.DataFolders;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.server.folder.AccessFiles;
import org.bellwether.server.folder.JoinFiles;
import org.jspecify.annotations.Nullable;

/// Finds the node of a secure cluster on this machine. A user that may read its folder needs no password.
public final class LocalNodes {
    /// Every running node has this file open, in its data folder.
    private static final Path LOCK = Path.of("log", "lock");

    private LocalNodes() {}

    /// A node, and what its folder says.
    public record LocalNode(Path dir, AccessFiles files) {
        boolean hasPortOf(List<Address> nodes) {
            var http = files.http();
            return http != null && nodes.stream().anyMatch(node -> node.port() == http.port());
        }
    }

    /// Returns the node in the folder that the environment names; else a running node of this user with the port of a wanted
    /// one; else the node in the default folder.
    ///
    /// @param wanted the nodes that the user has named; may be empty
    /// @return null if there is none, or this user may not read its folder
    static @Nullable LocalNode find(List<Address> wanted, Map<String, String> variables) {
        var dir = DataFolders.ofNode(variables);
        var usual = dir == null ? null : in(dir);
        // The service hides its open files from other processes of its user.
        if (usual == null && !variables.containsKey(DataFolders.VARIABLE))
            usual = inFolderOfAnyProgram(DataFolders.SYSTEM);
        if (variables.containsKey(DataFolders.VARIABLE)
                || usual != null && (wanted.isEmpty() || usual.hasPortOf(wanted)))
            return usual;
        var asked = wanted.isEmpty() ? List.of(Addresses.DEFAULT_HTTP) : wanted;
        var running = foldersOfRunningNodes().map(LocalNodes::inFolderOfAnyProgram)
                .filter(node -> node != null && node.hasPortOf(asked)).toList();
        return running.stream().filter(node -> asked.contains(node.files().reachable())).findFirst()
                .orElse(running.isEmpty() ? usual : running.getFirst());
    }

    /// Returns null if the folder has no node of a secure cluster, or this user may not read it.
    public static @Nullable LocalNode in(Path dir) {
        try {
            var files = AccessFiles.read(dir);
            return files == null ? null : new LocalNode(dir, files);
        } catch (AccessDeniedException ofAnotherUser) {
            return null;
        } catch (IOException broken) {
            throw new Failure(Exit.USAGE,
                    "cannot read the credentials in " + dir + ": " + FailureReason.of(broken));
        }
    }

    private static @Nullable LocalNode inFolderOfAnyProgram(Path dir) {
        try {
            return in(dir);
        } catch (Failure ofAnotherProgram) {
            return null;
        }
    }

    /// The folder of a node may be set by an option, a variable or a file, so its open files are looked at.
    private static Stream<Path> foldersOfRunningNodes() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().command().orElse("").endsWith("/java"))
                .flatMap(process -> foldersOf(process.pid()).stream());
    }

    private static List<Path> foldersOf(long pid) {
        var folders = new ArrayList<Path>();
        for (var file : OpenFiles.of(pid)) {
            if (file.endsWith(LOCK)) folders.add(file.resolve("../..").normalize());
            // A node that waits for a cluster has no log yet.
            if (file.endsWith(JoinFiles.NONCE)) folders.add(file.resolve("..").normalize());
        }
        return folders;
    }
}
