package org.bellwether.server.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives the files that root creates in a data directory to the owner of the directory, so that the service of that user can
/// open them. Does nothing in a process of another user, or for a directory of root.
///
/// The owner must gain nothing else by this. So only the files of a node change hands, each is opened relative to its
/// directory and without following links, and a file that has a hard link elsewhere stays as it is.
public final class DirectoryOwner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DirectoryOwner.class);
    private static final String ROOT = "root";
    /// The names of docs/formats.md, also while [AtomicFile] writes them.
    private static final Pattern NODE_FILES = Pattern
            .compile("log(\\.new|\\.removed|\\.before-recovery.*)?"
                    + "|(tables|audit|evidence|restoring|join\\.(nonce|reserved|token)|seat|removed|duplicate|listen"
                    + "|copy|redis\\.sha256|admin\\.password|(cluster-file|redis-(options|server))\\.applied"
                    + "|claimed|nodes|secrets\\.adopted|lost-entries|set-aside(\\.new)?|scrub"
                    + "|ca\\.pem|node\\.(pid|token|http))(\\..*\\.part)?");
    /// Operators link these to other disks.
    private static final List<String> MOVABLE = List.of(DataDirectory.LOG, Tables.DIRECTORY,
            "audit");
    private static final String OF_FILE_SYSTEM = "lost+found";

    private final Path dir;
    /// Null if there is nothing to hand back.
    private final @Nullable PosixFileAttributes owner;
    /// The data directory and the targets of its links, each with its identity before the command began. The owner can replace
    /// any of them by a link meanwhile.
    private final Map<Path, Object> directories = new HashMap<>();
    private final Thread atExit = new Thread(this::handBack, "folder-owner");

    private DirectoryOwner(Path dir, @Nullable PosixFileAttributes owner) {
        this.dir = dir;
        this.owner = owner;
    }

    /// Notes the owner before a command works on the directory. The files are handed back by [#close], or when a signal
    /// ends the process.
    public static DirectoryOwner keep(Path dir) {
        // The top of a mounted volume often belongs to root, and only its content to the service.
        var kept = new DirectoryOwner(dir,
                isRoot() ? findOwner(List.of(dir, dir.resolve(DataDirectory.LOG))) : null);
        if (kept.owner != null) {
            kept.noteDirectories(kept.owner);
            Runtime.getRuntime().addShutdownHook(kept.atExit);
        }
        return kept;
    }

    /// Like [#keep]. If root names a new directory inside one of another user, creates it for that user.
    public static DirectoryOwner keepOrCreate(Path dir) throws IOException {
        var parent = dir.toAbsolutePath().getParent();
        var user = isRoot() && parent != null && Files.notExists(dir, NOFOLLOW_LINKS)
                ? findOwner(List.of(parent))
                : null;
        if (user != null) {
            Files.createDirectory(dir, PosixFilePermissions
                    .asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            var view = Files.getFileAttributeView(dir, PosixFileAttributeView.class,
                    NOFOLLOW_LINKS);
            view.setGroup(user.group());
            view.setOwner(user.owner());
        }
        return keep(dir);
    }

    private static boolean isRoot() {
        return ROOT.equals(System.getProperty("user.name"));
    }

    private void noteDirectories(PosixFileAttributes user) {
        try {
            var top = Files.readAttributes(dir, PosixFileAttributes.class);
            if (!top.fileKey().equals(user.fileKey())
                    && !Files
                            .readAttributes(dir.resolve(DataDirectory.LOG),
                                    PosixFileAttributes.class)
                            .fileKey().equals(user.fileKey()))
                throw new IOException("it was replaced");
            directories.put(dir, top.fileKey());
            for (var name : MOVABLE) {
                var link = dir.resolve(name);
                if (!Files.isSymbolicLink(link) || !Files.exists(link)) continue;
                var target = Files.readAttributes(link, PosixFileAttributes.class);
                if (target.owner().equals(user.owner()) && !holdsFilesOfRoot(link))
                    directories.put(link, target.fileKey());
                else
                    warn(link + " leads to files of another user");
            }
        } catch (IOException | UncheckedIOException failed) {
            warn(failed);
        }
    }

    /// A link may lead to any directory of the owner, so only what this command creates there may change hands.
    private static boolean holdsFilesOfRoot(Path link) throws IOException {
        var target = link.toRealPath();
        try (var all = Files.walk(target)) {
            for (var path : (Iterable<Path>) all::iterator) {
                if (!path.startsWith(target.resolve(OF_FILE_SYSTEM)) && isOfRoot(
                        Files.readAttributes(path, PosixFileAttributes.class, NOFOLLOW_LINKS)))
                    return true;
            }
        }
        return false;
    }

    /// Returns the attributes of the first directory that is not root's.
    private static @Nullable PosixFileAttributes findOwner(List<Path> directories) {
        try {
            for (var directory : directories) {
                var found = Files.readAttributes(directory, PosixFileAttributes.class);
                if (!isOfRoot(found)) return found;
            }
            return null;
        } catch (IOException | UnsupportedOperationException none) {
            // The command creates the directory, or reports what is wrong with it.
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
            for (var directory : directories.entrySet())
                walk.handBackContent(directory.getKey(), directory.getValue(),
                        directory.getKey().equals(dir));
        } catch (NoSuchFileException gone) {
            // There is no such directory.
        } catch (IOException | DirectoryIteratorException failed) {
            warn(failed);
        }
    }

    private void warn(Object why) {
        log.warn("cannot give all files in {} to its owner, {} ({}); check them, and use chown",
                dir,
                user(), why);
    }

    private static final class Walk {
        private final PosixFileAttributes owner;
        /// How many names of each file were found.
        private final Map<Object, Integer> links = new HashMap<>();

        Walk(PosixFileAttributes owner) {
            this.owner = owner;
        }

        /// @param fileKey that the directory must still have
        /// @param isTop   whether this is the data directory, and not the target of a link
        void handBackContent(Path directory, Object fileKey, boolean isTop) throws IOException {
            try (var opened = Files.newDirectoryStream(directory)) {
                if (!(opened instanceof SecureDirectoryStream<Path> secure))
                    throw new IOException("this system cannot do that safely");
                if (!secure.getFileAttributeView(PosixFileAttributeView.class).readAttributes()
                        .fileKey().equals(fileKey))
                    throw new IOException(directory + " was replaced");
                handBackContent(secure, isTop);
            }
        }

        private void handBackContent(SecureDirectoryStream<Path> directory, boolean isTop)
                throws IOException {
            for (var path : directory) {
                var name = path.getFileName().toString();
                if (isTop ? NODE_FILES.matcher(name).matches() : !name.equals(OF_FILE_SYSTEM))
                    handBack(directory, path);
            }
        }

        private void handBack(SecureDirectoryStream<Path> directory, Path path) throws IOException {
            var name = path.getFileName();
            var view = directory.getFileAttributeView(name, PosixFileAttributeView.class,
                    NOFOLLOW_LINKS);
            try {
                var file = view.readAttributes();
                if (file.isDirectory()) {
                    try (var inner = directory.newDirectoryStream(name, NOFOLLOW_LINKS)) {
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
