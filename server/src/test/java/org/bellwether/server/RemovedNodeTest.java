package org.bellwether.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.RemovedException;
import org.bellwether.disk.Directories;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.Identity;
import org.bellwether.log.LogConfig;
import org.bellwether.log.SegmentedLog;
import org.bellwether.raft.Ballot;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Position;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.directory.DataDirectory;
import org.bellwether.server.directory.NodeDirectory;
import org.bellwether.server.offline.ClusterRecovery;
import org.bellwether.server.offline.OfflineTools;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reuses the directory of a node that was removed from its cluster.
class RemovedNodeTest {
    private static final int FIRST_PORT = Ports.row(2);
    private static final Address HTTP = new Address("127.0.0.1", FIRST_PORT);
    private static final Address PEER = new Address("127.0.0.1", FIRST_PORT + 1);

    @TempDir
    Path directories;

    private Path dir;
    private Identity identity;

    @BeforeEach
    void removeNode() throws Exception {
        dir = directories.resolve("n2");
        Bootstrap.createCluster(
                List.of(new Bootstrap.Founder(directories.resolve("n1"), "n1", HTTP, PEER),
                        new Bootstrap.Founder(dir, "n2", HTTP, PEER)));
        try (var disk = new DirectoryDisk(dir.resolve("log"))) {
            identity = SegmentedLog.identify(disk);
            removeInLog(disk);
        }
        DataDirectory.writeRemoved(dir, new RemovedException(identity.node()));
    }

    /// The latest membership in its log does not contain the node, and is committed.
    private void removeInLog(DirectoryDisk disk) throws IOException {
        try (var log = new SegmentedLog(disk, LogConfig.DEFAULT, identity)) {
            var list = Membership.decode(log.open().memberships().getLast().payload());
            var demoted = list.withVoter(identity.node(), false);
            var without = demoted.without(identity.node());
            log.write(new Persist(new Ballot(1, identity.node()), 0,
                    List.of(Entry.of(new Position(1, 2), Entry.Kind.MEMBERSHIP, demoted.encode()),
                            Entry.of(new Position(1, 3), Entry.Kind.MEMBERSHIP, without.encode())),
                    3));
            log.sync();
        }
    }

    private ServerConfig config() {
        return new ServerConfig(dir, HTTP, PEER, false).withStorage(StorageKind.MEMORY);
    }

    private void assertStarts() throws StartException {
        NodeDirectory.open(config()).close();
    }

    @Test
    void aRemovedNodeDoesNotStart_andTheErrorNamesTheRecovery() {
        var refused = assertThrows(StartException.class, this::assertStarts);
        assertInstanceOf(RemovedException.class, refused.getCause());
        var told = String.valueOf(refused.getMessage());
        assertTrue(told.contains("`bell recover`") && !told.contains("needed any more"), told);
    }

    @Test
    void aRecoveredNodeStarts() throws Exception {
        assertEquals("n2", ClusterRecovery.recover(dir, StorageKind.MEMORY).self().name());
        assertStarts();
    }

    @Test
    void aNewNodeInTheDirectoryOfARemovedOneStarts() throws Exception {
        var backup = directories.resolve("backup");
        OfflineTools.backUp(directories.resolve("n1"), backup);
        emptyDirectory();
        Bootstrap.createSingleNodeCluster(config(), "n1", 3);
        assertStarts();
        emptyDirectory();
        OfflineTools.restore(backup, config());
        assertStarts();
        emptyDirectory();
        var nonce = Bootstrap.nonce(config());
        assertEquals(nonce, Bootstrap.nonce(config()));
        var joined = Bootstrap.newId();
        Bootstrap.createJoiningNode(dir, joined, identity.cluster(), listOf(joined).encode(),
                listOf(joined).members());
        assertStarts();
    }

    private Membership listOf(NodeId node) {
        return new Membership(identity.cluster(),
                List.of(new Member(node, "n3", true, PEER, HTTP)));
    }

    /// Deletes everything except the note that the node was removed.
    private void emptyDirectory() throws IOException {
        Directories.delete(dir.resolve("log"));
        Directories.delete(dir.resolve("tables"));
        DataDirectory.writeRemoved(dir, new RemovedException(identity.node()));
    }

    /// An earlier version left the note in a directory that was recovered.
    @Test
    void aRemovalNoteCountsOnlyForTheNodeThatItNames() throws Exception {
        var other = Bootstrap.newId();
        assertTrue(DataDirectory.wasRemoved(dir, identity.node()));
        assertFalse(DataDirectory.wasRemoved(dir, other));
        Files.writeString(dir.resolve("removed"), "this node was removed\n");
        assertTrue(DataDirectory.wasRemoved(dir, other), "the note names no node");
        Files.delete(dir.resolve("removed"));
        assertFalse(DataDirectory.wasRemoved(dir, identity.node()));
    }
}
