package org.bellwether.server;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives the files that root creates in a data folder to the owner of the folder, so that the service of that user can
/// open them. Does nothing in a process of another user, or for a folder of root.
///
/// The owner must gain nothing else by this. So only the files of a node change hands, each is opened relative to its
/// folder and without following links, and a file that has a hard link elsewhere stays as it is.
public final class FolderOwner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FolderOwner.class);
    private static final String ROOT = "root";
    /// The names of docs/formats.md, also while [AtomicFile] writes them.
    private static final Pattern NODE_FILES = Pattern.compile("log(\\.new|\\.before-recovery.*)?"
            + "|(tables|audit|evidence|restoring|join\\.nonce|seat|removed|duplicate|listen"
            + "|ca\\.pem|node\\.(pid|token|http))(\\..*\\.part)?");
    /// Operators link these to other disks.
    private static final List<String> MOVABLE = List.of(DataFolder.LOG, Tables.FOLDER, "audit");
    private static final String OF_FILE_SYSTEM = "lost+found";

    private final Path dir;
    /// Null if there is nothing to hand back.
    private final @Nullable PosixFileAttributes owner;
    private final Thread atExit = new Thread(this::handBack, "folder-owner");

    private FolderOwner(Path dir, @Nullable PosixFileAttributes owner) {
        this.dir = dir;
        this.owner = owner;
    }

    /// Notes the owner before a command works on the folder. The files are handed back by [#close], or when a signal
    /// ends the process.
    public static FolderOwner keep(Path dir) {
        var kept = new FolderOwner(dir,
                ROOT.equals(System.getProperty("user.name")) ? findOwner(dir) : null);
        if (kept.owner != null) Runtime.getRuntime().addShutdownHook(kept.atExit);
        return kept;
    }

    /// The top of a mounted volume often belongs to root, and only its content to the service.
    private static @Nullable PosixFileAttributes findOwner(Path dir) {
        try {
            for (var folder : List.of(dir, dir.resolve(DataFolder.LOG))) {
                var found = Files.readAttributes(folder, PosixFileAttributes.class);
                if (!isOfRoot(found)) return found;
            }
            return null;
        } catch (IOException | UnsupportedOperationException none) {
            // The command creates the folder, or reports what is wrong with it.
            return null;
        }
    }

    private static boolean isOfRoot(PosixFileAttributes file) {
        return file.owner().getName().equals(ROOT);
    }

    /// Returns the name or number of the user that gets the files; null if they stay with this process's user.
    public @Nullable String user() {
        return owner == null ? null : owner.owner().getName();
    }

    /// Leaves it to the caller to call [#close] at the end of the process. A running node must not hand its files back:
    /// opening a file ends the locks that the process has on it.
    public void ignoreSignals() {
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException exiting) {
            // The hook runs already, or was removed before.
        }
    }

    @Override
    public void close() {
        ignoreSignals();
        handBack();
    }

    private synchronized void handBack() {
        if (owner == null) return;
        try {
            var walk = new Walk(owner);
            walk.handBackContent(dir, true);
            for (var name : MOVABLE) {
                var link = dir.resolve(name);
                if (Files.isSymbolicLink(link)) walk.handBackContent(link, false);
            }
        } catch (NoSuchFileException gone) {
            // There is no such folder.
        } catch (IOException | DirectoryIteratorException failed) {
            log.warn("cannot give the files in {} to its owner ({}); run: chown -R {} {}", dir,
                    failed, user(), dir);
        }
    }

    private static final class Walk {
        private final PosixFileAttributes owner;
        /// How many names of each file were found.
        private final Map<Object, Integer> links = new HashMap<>();

        Walk(PosixFileAttributes owner) {
            this.owner = owner;
        }

        /// @param isTop whether this is the data folder. Otherwise it is a link, whose target counts only if it belongs to
        ///              the owner already
        void handBackContent(Path folder, boolean isTop) throws IOException {
            try (var opened = Files.newDirectoryStream(folder)) {
                if (!(opened instanceof SecureDirectoryStream<Path> secure))
                    throw new IOException("this system cannot do that safely");
                if (isTop || secure.getFileAttributeView(PosixFileAttributeView.class).getOwner()
                        .equals(owner.owner()))
                    handBackContent(secure, isTop);
            }
        }

        private void handBackContent(SecureDirectoryStream<Path> folder, boolean isTop)
                throws IOException {
            for (var path : folder) {
                var name = path.getFileName().toString();
                if (isTop ? NODE_FILES.matcher(name).matches() : !name.equals(OF_FILE_SYSTEM))
                    handBack(folder, path);
            }
        }

        private void handBack(SecureDirectoryStream<Path> folder, Path path) throws IOException {
            var name = path.getFileName();
            var view = folder.getFileAttributeView(name, PosixFileAttributeView.class,
                    NOFOLLOW_LINKS);
            try {
                var file = view.readAttributes();
                if (file.isDirectory()) {
                    try (var inner = folder.newDirectoryStream(name, NOFOLLOW_LINKS)) {
                        handBackContent(inner, false);
                    }
                }
                if (isOfRoot(file) && (file.isDirectory() || isLastLink(file, path))) {
                    view.setGroup(owner.group());
                    view.setOwner(owner.owner());
                }
            } catch (NoSuchFileException deleted) {
                // A command that a signal has interrupted still runs.
            }
        }

        private boolean isLastLink(PosixFileAttributes file, Path path) throws IOException {
            return file.isRegularFile() && links.merge(file.fileKey(), 1, Integer::sum)
                    .equals(Files.getAttribute(path, "unix:nlink", NOFOLLOW_LINKS));
        }
    }
}
