package org.bellwether.node.writes;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.machine.call.NoCalls;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.RequestId;
import org.bellwether.node.requests.Write;
import org.junit.jupiter.api.Test;

class InboxTest {
    private static PendingWrite write(int hops) {
        var put = new Command.Put(Bytes.utf8("key"), Bytes.EMPTY);
        return new PendingWrite(new RequestId.Local(1), new Write(put, NoCalls.TABLE), Ack.QUORUM,
                hops, 0, _ -> {
                });
    }

    /// A new leader executes the writes of other nodes while the former one still refuses its own.
    @Test
    void refusedWritesKeepTheirOrder_whenAForwardedWriteIsPutFirstBetweenThem() {
        var inbox = new Inbox(Limits.DEFAULT);
        var first = requireNonNull(write(0).resendAfterRefusal(1));
        var second = requireNonNull(write(0).resendAfterRefusal(2));
        var forwarded = write(1);

        inbox.putBack(List.of(first));
        inbox.putFirst(List.of(forwarded));
        inbox.putBack(List.of(second));

        assertEquals(List.of(first, second, forwarded), inbox.takeAll());
    }
}
