package org.bellwether.simulation;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Real files, where one operation fails, or where the process seems to be killed. This applies to all Java code that
/// uses a path from [#path], but not to native code.
final class FaultyFiles extends FileSystemProvider implements AutoCloseable {
    private final FileSystemProvider real = FileSystems.getDefault().provider();
    private final FaultyFileSystem system = new FaultyFileSystem(this);
    private final List<FileChannel> opened = new ArrayList<>();
    private final int faultAt;
    private final boolean kills;
    private int operations;

    /// Simulates the end of the process.
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;

        Killed() {
            super("killed", null, false, false);
        }
    }

    /// @param faultAt number of the operation with the fault, from 1; 0 for none
    /// @param kills   whether the process is killed there; otherwise only this operation fails
    FaultyFiles(int faultAt, boolean kills) {
        this.faultAt = faultAt;
        this.kills = kills;
    }

    Path path(Path file) {
        return new FaultyPath(system, file);
    }

    /// Returns the number of operations so far.
    int operations() {
        return operations;
    }

    /// Called before each operation that changes or opens a file.
    void operation(String what) throws IOException {
        operations++;
        if (kills && faultAt > 0 && operations >= faultAt) throw new Killed();
        if (operations == faultAt) throw new IOException("injected: cannot " + what);
    }

    /// Closes all files that the killed process had open.
    @Override
    public void close() throws IOException {
        for (var channel : opened)
            channel.close();
    }

    private static Path real(Path path) {
        return path instanceof FaultyPath(_, var file) ? file : path;
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options,
            FileAttribute<?>... attributes) throws IOException {
        operation("open " + path);
        var channel = new FaultyChannel(this, real.newFileChannel(real(path), options, attributes));
        opened.add(channel);
        return channel;
    }

    @Override
    public SeekableByteChannel newByteChannel(Path path, Set<? extends OpenOption> options,
            FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path directory,
            DirectoryStream.Filter<? super Path> filter) throws IOException {
        operation("list " + directory);
        var stream = real.newDirectoryStream(real(directory), each -> filter.accept(path(each)));
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                var each = stream.iterator();
                return new Iterator<>() {
                    @Override
                    public boolean hasNext() {
                        return each.hasNext();
                    }

                    @Override
                    public Path next() {
                        return path(each.next());
                    }
                };
            }

            @Override
            public void close() throws IOException {
                stream.close();
            }
        };
    }

    @Override
    public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
        if (!Files.exists(real(directory))) operation("make " + directory);
        real.createDirectory(real(directory), attributes);
    }

    @Override
    public void createLink(Path link, Path existing) throws IOException {
        operation("link " + link);
        real.createLink(real(link), real(existing));
    }

    @Override
    public void delete(Path path) throws IOException {
        if (Files.exists(real(path))) operation("delete " + path);
        real.delete(real(path));
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) throws IOException {
        operation("copy " + from);
        real.copy(real(from), real(to), options);
    }

    @Override
    public void move(Path from, Path to, CopyOption... options) throws IOException {
        operation("rename " + from);
        real.move(real(from), real(to), options);
    }

    // Operations that only read.

    @Override
    public boolean isSameFile(Path path, Path other) throws IOException {
        return real.isSameFile(real(path), real(other));
    }

    @Override
    public boolean isHidden(Path path) throws IOException {
        return real.isHidden(real(path));
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return real.getFileStore(real(path));
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        real.checkAccess(real(path), modes);
    }

    @Override
    public <V extends FileAttributeView> @Nullable V getFileAttributeView(Path path, Class<V> type,
            LinkOption... options) {
        return real.getFileAttributeView(real(path), type, options);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type,
            LinkOption... options) throws IOException {
        return real.readAttributes(real(path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes,
            LinkOption... options) throws IOException {
        return real.readAttributes(real(path), attributes, options);
    }

    @Override
    public void setAttribute(Path path, String attribute, @Nullable Object value,
            LinkOption... options) throws IOException {
        real.setAttribute(real(path), attribute, value, options);
    }

    @Override
    public String getScheme() {
        return "faulty";
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        return system;
    }

    @Override
    public Path getPath(URI uri) {
        throw new UnsupportedOperationException();
    }
}
