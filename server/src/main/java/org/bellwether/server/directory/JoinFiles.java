package org.bellwether.server.directory;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.bellwether.disk.Directories;
import org.bellwether.log.Identity;
import org.bellwether.node.config.JoinRecord;
import org.bellwether.raft.Membership;
import org.bellwether.server.config.StartException;
import org.jspecify.annotations.Nullable;

/// Files in which a node remembers how it joined.
///
/// The nonce comes first: with it the node joins only once, however often it has to ask. Then comes
/// the membership that the node received. Until its log has a newer one, it tells the node its own
/// ID and its contacts. A node with a log has no nonce. If the log is lost, the node must not join
/// again under the same ID, because its votes and the writes it acknowledged are lost too.
public final class JoinFiles {
    public static final String NONCE = "join.nonce";
    private static final String RESERVATION = "join.reserved";
    public static final String MEMBERSHIP = "seat";

    private final Path dir;

    public JoinFiles(Path dir) {
        this.dir = dir;
    }

    /// Returns the nonce for the request to join: that of an earlier attempt, if there is one.
    public UUID nonce() throws StartException {
        var file = dir.resolve(NONCE);
        try {
            Directories.create(dir);
            if (Files.exists(file)) return UUID.fromString(Files.readString(file).strip());
            var nonce = UUID.randomUUID();
            AtomicFile.replace(file, (nonce + "\n").getBytes(US_ASCII));
            return nonce;
        } catch (IOException | IllegalArgumentException broken) {
            throw new StartException("cannot use " + file + ": " + broken.getMessage(), broken);
        }
    }

    /// Returns the nonce of the node that has reserved this one for a new cluster; null if none has.
    public @Nullable UUID reservation() throws StartException {
        var file = dir.resolve(RESERVATION);
        try {
            return UUID.fromString(Files.readString(file).strip());
        } catch (NoSuchFileException none) {
            return null;
        } catch (IOException | IllegalArgumentException broken) {
            throw new StartException("cannot use " + file + ": " + broken.getMessage(), broken);
        }
    }

    /// Returns when the reservation is durable.
    public void saveReservation(UUID founder) {
        var file = dir.resolve(RESERVATION);
        try {
            AtomicFile.replace(file, (founder + "\n").getBytes(US_ASCII));
        } catch (IOException broken) {
            throw new UncheckedIOException("cannot write " + file + ": " + broken.getMessage(),
                    broken);
        }
    }

    /// Called when the node has a log.
    void deleteNonce() throws IOException {
        Files.deleteIfExists(dir.resolve(RESERVATION));
        if (Files.deleteIfExists(dir.resolve(NONCE))) Directories.sync(dir);
    }

    /// Written before the log is created, so that every node with a log knows its membership.
    public void write(Membership list) throws IOException {
        byte[] encoded = list.encode();
        var file = ByteBuffer.allocate(encoded.length + 4);
        file.put(encoded).putInt(crcOf(encoded));
        AtomicFile.replace(dir.resolve(MEMBERSHIP), file.array());
    }

    /// Returns the record of a node that is not in the membership of its log; null if there is
    /// none.
    public @Nullable JoinRecord read(Identity identity) throws IOException {
        var file = dir.resolve(MEMBERSHIP);
        if (!Files.exists(file)) return null;
        byte[] content = Files.readAllBytes(file);
        int length = content.length - 4;
        byte[] encoded = length < 0 ? new byte[0] : Arrays.copyOf(content, length);
        if (length < 0 || ByteBuffer.wrap(content).getInt(length) != crcOf(encoded))
            throw new IOException(file + " is corrupt: it fails its checksum");
        var list = Membership.decode(encoded);
        var self = list.find(identity.node());
        return self == null ? null : new JoinRecord(self, list.members(), list.security());
    }

    /// Rewrites the membership if it is corrupt. The file must stay, because it shows that this node
    /// has joined its cluster, and has not created it.
    void repair(Identity identity, Membership committed) throws IOException {
        try {
            read(identity);
        } catch (IOException | IllegalArgumentException corrupt) {
            write(committed);
        }
    }

    private static int crcOf(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, 0, bytes.length);
        return (int) crc.getValue();
    }
}
