package org.bellwether.redis.list;

import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.TreeCursor;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// One of the two ends of a list. The left one has position 0.
enum ListEnd {
    LEFT("lpush", "lpop"), RIGHT("rpush", "rpop");

    final String pushEvent;
    final String popEvent;

    ListEnd(String pushEvent, String popEvent) {
        this.pushEvent = pushEvent;
        this.popEvent = popEvent;
    }

    static ListEnd parse(Invocation call, int index) {
        if (call.is(index, "left")) return LEFT;
        if (call.is(index, "right")) return RIGHT;
        throw CommandError.syntax();
    }

    /// Returns a cursor at the element at this end.
    TreeCursor cursor(Tree list) {
        return list.at(this == LEFT ? 0 : list.size() - 1);
    }

    /// Moves a cursor one element away from this end.
    void advance(TreeCursor cursor) {
        if (this == LEFT) {
            cursor.next();
        } else {
            cursor.previous();
        }
    }

    void push(Tree list, byte[] element) {
        list.insert(this == LEFT ? 0 : list.size(), element);
    }

    /// @param count at most the size of the list
    void remove(Tree list, long count) {
        long from = this == LEFT ? 0 : list.size() - count;
        list.removeRange(from, from + count);
    }
}
