package org.bellwether.machine.tree;

/// The blocks of trees, by their IDs. Used by one thread.
public interface BlockStore {
    Block read(long id);

    /// Like [#read], for a block that is needed only once, and so need not be cached.
    Block peek(long id);

    /// Stores a new block, and returns its ID.
    long add(Block block);

    void write(long id, Block block);

    /// Removes one block, but not its children.
    void remove(long id);

    /// Removes a block with all blocks below it. It takes constant time, because they are deleted later.
    void discard(long id);
}
