package org.bellwether.node;

import java.util.List;
import java.util.Map;
import org.bellwether.api.NodeId;
import org.bellwether.node.checksums.ChecksumQuorum;
import org.bellwether.storage.TableChecksum;
import org.jspecify.annotations.Nullable;

/// Takes the leader's checksum, which arrives first, for the majority's.
public final class BiasedQuorum extends ChecksumQuorum {
    @Override
    public @Nullable TableChecksum agreedBy(Map<NodeId, TableChecksum> words, List<NodeId> voters) {
        return words.size() <= voters.size() / 2 ? null : words.values().iterator().next();
    }
}
