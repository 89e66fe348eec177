package org.bellwether.simulation.collections;

import java.util.List;

/// A client's request for [CollectionKeys], for any type of collection. Elements are numbers here.
///
/// @param place  the key, from 0 to 3. Bit 0 chooses its name and bit 1 its database
/// @param items  the elements that the request adds, removes or lets expire. Other requests use at most the first
/// @param amount a count or a position; the ID for [Action#REMOVE] in a stream
public record CollectionRequest(Action action, int place, List<Item> items, long amount) {
    /// @param value the value of a field, a score, or how far the stream's group is with the entry
    /// @param dateMillis when the field expires; 0 for never
    public record Item(int name, int value, long dateMillis) {
        public Item(int name, int value) {
            this(name, value, 0);
        }

        @Override
        public String toString() {
            return name + ":" + value + (dateMillis == 0 ? "" : "@" + dateMillis);
        }
    }

    public enum Action {
        /// At the end of a list, a stream or a string. Fields can have a date.
        ADD,
        /// At the start of a list.
        PREPEND,
        /// Sets a whole string.
        REPLACE,
        /// Gives fields the dates of the items, which may be none.
        SET_DATES,
        /// Replaces the other key of the database: by the union of both keys, or by the sorted list.
        STORE,
        /// Pops elements, takes a whole string, or delivers entries to the stream's group.
        TAKE,
        /// Removes elements, or acknowledges an entry.
        REMOVE,
        /// Keeps the last elements.
        TRIM,
        /// Moves one element to the other key of the database.
        TRANSFER,
        /// Like [#TAKE] for one element, but blocks. A pop waits for both keys of the database.
        AWAIT_TAKE, AWAIT_TRANSFER,
        /// Blocks until the stream has a first entry, and reads it.
        AWAIT_ENTRY, CREATE_GROUP, READ_PENDING, COUNT, LOOK_UP, READ_ALL, DELETE,
        /// To the other key of the database.
        RENAME,
        /// To the same key in the other database.
        MOVE,
        /// To the other key in the other database.
        COPY, SWAP_DATABASES, FLUSH_DATABASE;

        public boolean blocks() {
            return this == AWAIT_TAKE || this == AWAIT_TRANSFER || this == AWAIT_ENTRY;
        }

        /// Whether the model's state may change.
        public boolean changes() {
            return this != AWAIT_ENTRY && this != READ_PENDING && this != COUNT && this != LOOK_UP
                    && this != READ_ALL;
        }
    }

    int name() {
        return items.getFirst().name;
    }

    int otherKey() {
        return place ^ 1;
    }

    int otherDatabase() {
        return place ^ 2;
    }

    int opposite() {
        return place ^ 3;
    }
}
