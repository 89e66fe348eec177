package org.bellwether.cli.standin;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.bellwether.archive.exporting.DumpFile;
import org.bellwether.archive.exporting.RdbSnapshot;
import org.bellwether.archive.exporting.SaveMark;
import org.bellwether.cli.options.ImageVolumes;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.disk.Folders;
import org.bellwether.redis.dump.RdbFileWriter;
import org.bellwether.redis.dump.RdbFormat;
import org.bellwether.redis.dump.RdbOmission;
import org.slf4j.LoggerFactory;

/// Replaces Redis's RDB file with the node's data.
///
/// The node learns the checksum of the new file before that gets its name. So after a crash, the
/// [RedisVolume] accepts either file, and so does an earlier release. Files that this cluster has
/// not written move aside, where neither a backup job nor Redis takes them for current data.
final class SavedDump implements DumpFile {
    /// An import ignores names that begin like those of Redis's unfinished files.
    private static final String TEMPORARY = "temp-bellwether.part";
    private static final String ASIDE = "bellwether.imported-";

    private final RedisFiles files;
    private final Path nodeDir;
    private final Path temporary;
    private volatile State state = new State(0, null);
    private volatile boolean isOpen;

    SavedDump(RedisFiles files) {
        this.files = files;
        this.nodeDir = files.dir().resolve(ImageVolumes.NODE);
        this.temporary = files.dir().resolve(TEMPORARY);
    }

    /// Reads the file's state, and frees the space of an unfinished save. The node's directory is locked.
    void open() throws IOException {
        deleteTemporary();
        readState();
        isOpen = true;
    }

    private void deleteTemporary() {
        try {
            Files.deleteIfExists(temporary);
        } catch (IOException readOnly) {
            // The next save reports the cause.
        }
    }

    /// Returns the files that Redis itself has written last, which a save may have moved aside.
    static RedisFiles originalsOf(RedisFiles files) throws IOException {
        if (!files.named().isEmpty() && SaveMark.readFrom(files.dump()) == null) return files;
        var originals = files;
        for (int number = 1; Files.isDirectory(files.dir().resolve(ASIDE + number)); number++)
            originals = files.in(files.dir().resolve(ASIDE + number));
        return originals.named().isEmpty() ? files : originals;
    }

    private void readState() throws IOException {
        long seconds = Files.exists(path())
                ? Files.getLastModifiedTime(path()).to(TimeUnit.SECONDS)
                : 0;
        state = new State(Math.max(0, seconds), SaveMark.readFrom(path()));
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public Path path() {
        return files.dump().normalize();
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public void replace(RdbSnapshot snapshot, SaveMark mark, RdbFormat wanted, long dataBytes)
            throws IOException {
        try {
            var format = wanted == RdbFormat.REDIS_7_0 && originalsOf(files).areOlderThanRedis7()
                    ? RdbFormat.REDIS_6_2
                    : wanted;
            var written = write(snapshot, mark, format, dataBytes);
            if (written.omitted(RdbOmission.FIELD_DATES) > 0)
                write(snapshot, mark, RdbFormat.REDIS_7_4, dataBytes);
            else if (written.omitted(RdbOmission.LIBRARIES) > 0)
                write(snapshot, mark, RdbFormat.REDIS_7_0, dataBytes);
            publish(mark);
        } finally {
            deleteTemporary();
        }
        readState();
    }

    private RdbFileWriter write(RdbSnapshot snapshot, SaveMark mark, RdbFormat format,
            long dataBytes) throws IOException {
        Files.deleteIfExists(temporary);
        try (var out = new DumpOutput(temporary, dataBytes)) {
            // The backup job may run as another user.
            if (Files.exists(path()))
                Files.setPosixFilePermissions(temporary, Files.getPosixFilePermissions(path()));
            var file = new RdbFileWriter(format, out);
            mark.writeTo(file);
            snapshot.writeTo(file);
            file.finish();
            out.sync();
            return file;
        }
    }

    private void publish(SaveMark mark) throws IOException {
        var before = RedisChecksums.storedIn(nodeDir);
        var saved = RedisChecksums.of(temporary, files.dbfilename());
        before.and(saved).storeIn(nodeDir);
        var previous = SaveMark.readFrom(path());
        if (Files.exists(path())
                && (previous == null || !previous.cluster().equals(mark.cluster())))
            keepDump();
        Files.move(temporary, path(), ATOMIC_MOVE);
        Folders.sync(files.dir());
        moveAside(files.appendfilename());
        moveAside(files.appenddirname());
        // An earlier save that the operator puts back must not be ignored.
        before.without(files.dbfilename()).and(saved).storeIn(nodeDir);
    }

    /// Without hard links, the name is missing for a moment, because a copy could fill the disk.
    private void keepDump() throws IOException {
        var kept = placeFor(files.dbfilename());
        try {
            if (Files.notExists(kept)) Files.createLink(kept, path().toRealPath());
        } catch (UnsupportedOperationException | FileSystemException noLinks) {
            Files.move(path(), kept, ATOMIC_MOVE);
        }
        Folders.sync(kept.resolveSibling("."));
    }

    /// The AOF's directory can be a mount point. It then stays, and an import sees that it is older.
    private void moveAside(String name) {
        var file = files.dir().resolve(name);
        if (name.isEmpty() || !Files.exists(file, NOFOLLOW_LINKS)) return;
        try {
            var kept = placeFor(name);
            if (Files.isSymbolicLink(file) && Files.exists(file)) {
                // A relative link would dangle in its new place.
                if (Files.notExists(kept)) Files.createSymbolicLink(kept, file.toRealPath());
                Files.delete(file);
            } else {
                Files.move(file, kept, ATOMIC_MOVE);
            }
            Folders.sync(kept.resolveSibling("."));
            Folders.sync(files.dir());
        } catch (IOException failed) {
            LoggerFactory.getLogger("bell").warn("{} is outdated, and cannot be moved aside: {}",
                    file, FailureReason.of(failed));
        }
    }

    /// Returns the first path that is free, or has the same content after a failed save.
    private Path placeFor(String name) throws IOException {
        for (int number = 1;; number++) {
            var aside = files.dir().resolve(ASIDE + number);
            Folders.create(aside);
            var place = aside.resolve(name);
            if (!Files.exists(place, NOFOLLOW_LINKS) || (Files.isRegularFile(place)
                    && Files.mismatch(place, files.dir().resolve(name)) < 0))
                return place;
        }
    }
}
