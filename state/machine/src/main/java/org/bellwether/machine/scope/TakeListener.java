package org.bellwether.machine.scope;

import org.bellwether.machine.rows.Location;

/// Is told of the elements that a command takes from a collection, while the leader executes it.
public interface TakeListener {
    /// Called while the tree still has the elements from `from` to `to`, exclusive.
    void beforeRemoval(Location key, StoredCollection collection, long from, long to);

    /// Called when a consumer group gets new entries of a stream.
    void onDelivery(Location key, long entries);
}
