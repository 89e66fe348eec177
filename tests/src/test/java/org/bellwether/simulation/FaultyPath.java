package org.bellwether.simulation;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import org.jspecify.annotations.Nullable;

/// A path of [FaultyFiles]. Its text is the real path, for native code.
record FaultyPath(FaultyFileSystem system, Path file) implements Path {
    private Path with(Path other) {
        return new FaultyPath(system, other);
    }

    private @Nullable Path withOrNull(@Nullable Path other) {
        return other == null ? null : with(other);
    }

    private static Path real(Path other) {
        return other instanceof FaultyPath(_, var file) ? file : other;
    }

    @Override
    public FileSystem getFileSystem() {
        return system;
    }

    @Override
    public File toFile() {
        return file.toFile();
    }

    @Override
    public String toString() {
        return file.toString();
    }

    @Override
    public boolean isAbsolute() {
        return file.isAbsolute();
    }

    @Override
    public @Nullable Path getRoot() {
        return withOrNull(file.getRoot());
    }

    @Override
    public @Nullable Path getFileName() {
        return withOrNull(file.getFileName());
    }

    @Override
    public @Nullable Path getParent() {
        return withOrNull(file.getParent());
    }

    @Override
    public int getNameCount() {
        return file.getNameCount();
    }

    @Override
    public Path getName(int index) {
        return with(file.getName(index));
    }

    @Override
    public Path subpath(int begin, int end) {
        return with(file.subpath(begin, end));
    }

    @Override
    public boolean startsWith(Path other) {
        return file.startsWith(real(other));
    }

    @Override
    public boolean endsWith(Path other) {
        return file.endsWith(real(other));
    }

    @Override
    public Path normalize() {
        return with(file.normalize());
    }

    @Override
    public Path resolve(Path other) {
        return with(file.resolve(real(other)));
    }

    @Override
    public Path relativize(Path other) {
        return with(file.relativize(real(other)));
    }

    @Override
    public URI toUri() {
        return file.toUri();
    }

    @Override
    public Path toAbsolutePath() {
        return with(file.toAbsolutePath());
    }

    @Override
    public Path toRealPath(LinkOption... options) throws IOException {
        return with(file.toRealPath(options));
    }

    @Override
    public WatchKey register(WatchService watcher, WatchEvent.Kind<?>[] events,
            WatchEvent.Modifier... modifiers) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int compareTo(Path other) {
        return file.compareTo(real(other));
    }
}
