package org.bellwether.server.rules;

import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterView.LinkTrouble;
import org.bellwether.api.ClusterView.Trouble;
import org.bellwether.api.Command;
import org.bellwether.api.NodeId;
import org.bellwether.api.Read;
import org.bellwether.api.Revision;
import org.bellwether.api.Watch;
import org.bellwether.fields.PopId;
import org.bellwether.machine.call.KeepingPop;
import org.bellwether.redis.RedisCommands;
import org.bellwether.transport.BadFrameException;
import org.bellwether.transport.PeerMessage;

/// Samples of the forwarded commands and the frames between nodes that version 7 has added.
final class Version7Encodings {
    static final String NAME = "version-7-encodings";
    private static final NodeId NODE = new NodeId(new UUID(1, 2));

    private Version7Encodings() {}

    /// Returns the name and the bytes of each sample.
    static List<Recording.Entry> record() throws BadFrameException {
        var samples = new EncodingSamples();
        addCommands(samples);
        addFrames(samples);
        return samples.entries();
    }

    private static void addCommands(EncodingSamples samples) {
        var watch = new Watch(Bytes.utf8("k"), Revision.NONE, new Revision(3));
        samples.add("watch since a revision",
                new Command.Transaction(List.of(watch), List.of(new Read.Unchanged(watch))));
        samples.add("keeping pop of a sorted set", new Command.DefinedCall(
                KeepingPop.of(RedisCommands.call("ZPOPMIN", "q"), new PopId(NODE, 3))));
    }

    private static void addFrames(EncodingSamples samples) throws BadFrameException {
        var count = new PeerMessage.PublishedCount(3, 4);
        samples.add("counted published",
                new PeerMessage.Published(new byte[]{1}, new byte[]{2}, count, 5));
        samples.add("published count", count);
        samples.add("link renewed", new PeerMessage.LinkRenewed());
        samples.add("planned stop", new PeerMessage.PlannedStop(false));
        samples.add("consent to a stop", new PeerMessage.PlannedStop(true));
        samples.add("queues request", new PeerMessage.QueuesRequest(3));
        samples.add("queues reply", new PeerMessage.QueuesReply(3, new byte[]{4}));
        samples.add("ping", new PeerMessage.Ping(3));
        samples.add("pong", new PeerMessage.Pong(3, new PeerMessage.Vitals(4, 5, 6, 7)));
        samples.add("troubles of links", new PeerMessage.Healths(List.of(
                new PeerMessage.Seen(NODE, 3, Set.of(Trouble.SLOW_DISK),
                        Set.of(LinkTrouble.SLOW_LINK)),
                new PeerMessage.Seen(NODE, 4, Set.of(), Set.of(LinkTrouble.BROKEN_LINK)))));
    }
}
