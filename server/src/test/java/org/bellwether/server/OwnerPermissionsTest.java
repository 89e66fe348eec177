package org.bellwether.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.directory.DataDirectory;
import org.bellwether.server.directory.JoinFiles;
import org.bellwether.server.directory.Tables;
import org.bellwether.server.directory.WrongTablesDirectory;
import org.bellwether.server.offline.OfflineTools;
import org.bellwether.transport.Ports;
import org.bellwether.transport.SnapshotHead;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Only the owner can read the files of a node, however it was created.
class OwnerPermissionsTest {
    private static final int FIRST_PORT = Ports.row(2);
    private static final Address HTTP = new Address("127.0.0.1", FIRST_PORT);
    private static final Address PEER = new Address("127.0.0.1", FIRST_PORT + 1);
    private static final String DIRECTORY = "rwx------";
    private static final String FILE = "rw-------";

    @TempDir
    Path dir;

    @BeforeEach
    void filesHaveModes() {
        assumeTrue(FileSystems.getDefault().supportedFileAttributeViews().contains("posix"));
    }

    private static void assertModes(String modes, Path path) throws IOException {
        assertEquals(modes, PosixFilePermissions.toString(Files.getPosixFilePermissions(path)),
                path::toString);
    }

    @Test
    void onlyTheOwnerCanReadTheFilesOfAJoin() throws Exception {
        var deep = dir.resolve("deep");
        var directory = deep.resolve("node");
        new JoinFiles(directory).nonce();
        assertModes(DIRECTORY, deep);
        assertModes(DIRECTORY, directory);
        assertModes(FILE, directory.resolve("join.nonce"));
    }

    @Test
    void onlyTheOwnerCanReadThemInASharedDirectory() throws Exception {
        Files.createDirectory(dir.resolve("node"));
        Files.setPosixFilePermissions(dir.resolve("node"),
                PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(dir.resolve("node").resolve("join.nonce.new"), "left over");
        new JoinFiles(dir.resolve("node")).nonce();
        assertModes(FILE, dir.resolve("node").resolve("join.nonce"));
    }

    @Test
    void onlyTheOwnerCanReadBackupsAndRestoredNodes() throws Exception {
        var node = dir.resolve("node");
        Bootstrap.createCluster(List.of(new Bootstrap.Founder(node, "n1", HTTP, PEER)));
        assertModes(DIRECTORY, node);
        var backup = dir.resolve("b.backup");
        OfflineTools.backUp(node, backup);
        assertModes(FILE, backup);
        var restored = dir.resolve("restored");
        OfflineTools.restore(backup, new ServerConfig(restored, HTTP, PEER, false));
        assertModes(DIRECTORY, restored);
        try (var stopped = OfflineTools.open(node, StorageKind.ROCKSDB);
                var all = stopped.storage().view()) {
            var head = new SnapshotHead(1,
                    stopped.lastMembership().bootstrapEntry(), all.metadata());
            var kept = Path.of(new WrongTablesDirectory(node).keep(all, head));
            assertModes(DIRECTORY, node.resolve(WrongTablesDirectory.NAME));
            assertModes(FILE, kept);
        }
    }

    /// RocksDB creates its files by the umask, so the directory around them must protect them.
    @Test
    void onlyTheOwnerCanReadTheDataOfARunningNodeInASharedDirectory() throws Exception {
        var node = Files.createDirectory(dir.resolve("node"));
        Files.setPosixFilePermissions(node, PosixFilePermissions.fromString("rwxr-xr-x"));
        Bootstrap.createCluster(List.of(new Bootstrap.Founder(node, "n1", HTTP, PEER)));
        LocalServers.startExisting(new ServerConfig(node, null, null, false)).close();
        for (var directory : List.of(node, node.resolve(DataDirectory.LOG))) {
            try (var files = Files.list(directory)) {
                for (var file : files.toList())
                    assertModes(Files.isDirectory(file) ? DIRECTORY : FILE, file);
            }
        }
        assertModes(DIRECTORY, node.resolve(Tables.DIRECTORY));
    }

    /// A directory without access may contain a node. (A loop of links is one that root cannot enter
    /// either.)
    @Test
    void aDirectoryWithoutAccessIsNotTakenForEmpty() throws Exception {
        var directory = dir.resolve("loop");
        Files.createSymbolicLink(directory, directory);
        var config = new ServerConfig(directory, HTTP, PEER, false);
        for (var refused : List.of(
                assertThrows(StartException.class, () -> Bootstrap.isNode(directory)),
                assertThrows(StartException.class, () -> Server.start(config, _ -> {
                })))) {
            assertTrue(refused.getMessage().contains("cannot read " + directory),
                    refused::toString);
            assertFalse(refused.getMessage().contains("there is no node"), refused::toString);
        }
    }
}
