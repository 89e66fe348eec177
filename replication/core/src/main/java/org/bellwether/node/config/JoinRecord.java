package org.bellwether.node.config;

import java.util.List;
import org.bellwether.api.Member;
import org.bellwether.api.SecurityRecord;

/// The identity of a joining node. Its log begins before it joined, so the node needs this record
/// until its log lists it.
///
/// @param contacts nodes to connect to until then
/// @param security the cluster's security settings, as far as the node knows them when it starts
public record JoinRecord(Member self, List<Member> contacts, SecurityRecord security) {
    public JoinRecord {
        contacts = List.copyOf(contacts);
    }

    public JoinRecord(Member self, List<Member> contacts) {
        this(self, contacts, SecurityRecord.NONE);
    }

    /// For a node that its log lists.
    public static JoinRecord of(Member self) {
        return new JoinRecord(self, List.of());
    }
}
