package org.bellwether.simulation.sockets;

import java.util.ArrayDeque;
import java.util.Deque;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.World;

/// One direction of a TCP connection. Bytes arrive in order, in segments of any size, and only as
/// far as the receiver's buffer has room. A character stands for a byte.
public final class TcpStream {

    public static final long DELAY_MAX = 400 * World.MICRO;
    private static final long ACK_DELAY = 40 * World.MILLI;
    private static final int SPLIT_PERCENT = 20;

    private final World world;
    private final Chance chance;
    private final int windowBytes;
    private final StringBuilder unsent = new StringBuilder();
    private final Deque<String> received = new ArrayDeque<>();
    private Runnable onArrival = () -> {
    };
    private Runnable onRoom = () -> {
    };
    private long sentBytes;
    private long arrivedBytes;
    private long readBytes;
    private long lastArrival;
    /// What has arrived while the receiver had its socket open, and the part that the sender knows.
    private long takenBytes;
    private long acknowledgedBytes;
    private long acknowledgementDue;
    private boolean isReceiverClosed;
    private boolean isCut;
    private boolean hasFinArrived;
    private End wantedEnd = End.NONE;
    private End sentEnd = End.NONE;
    private End arrivedEnd = End.NONE;

    /// The end of a stream. A reset can also follow a `FIN`.
    public enum End {
        NONE, FIN, RESET
    }

    public TcpStream(World world, Chance chance, int windowBytes) {
        this.world = world;
        this.chance = chance;
        this.windowBytes = windowBytes;
    }

    // For the sender.

    /// Sets the listener for more [#room].
    void onRoom(Runnable listener) {
        onRoom = listener;
    }

    int room() {
        return (int) (windowBytes - (sentBytes - readBytes));
    }

    /// Bytes beyond the [#room] wait at the sender.
    public void write(String bytes) {
        if (wantedEnd == End.NONE) unsent.append(bytes);
        transmit();
    }

    /// A reset discards the bytes that wait at the sender.
    public void end(End end) {
        if (wantedEnd != End.RESET) wantedEnd = end;
        if (end == End.RESET) unsent.setLength(0);
        transmit();
    }

    public boolean isEnded() {
        return wantedEnd != End.NONE;
    }

    /// The receiver delays an acknowledgement, unless it has something to send.
    long acknowledgedBytes() {
        if (!isCut && world.now() >= acknowledgementDue) acknowledge();
        return acknowledgedBytes;
    }

    /// Called when a segment of the receiver has arrived.
    void acknowledge() {
        acknowledgedBytes = takenBytes;
    }

    boolean hasInFlight() {
        return sentBytes > acknowledgedBytes();
    }

    /// Nothing arrives any more, as when either machine loses power.
    public void cut() {
        var _ = acknowledgedBytes();
        isCut = true;
    }

    /// The receiver's probes have got no answer.
    public void timeOut() {
        arrivedEnd = End.RESET;
        onArrival.run();
    }

    private void transmit() {
        while (!unsent.isEmpty() && room() > 0) {
            int most = Math.min(unsent.length(), room());
            var segment = unsent.substring(0,
                    chance.percent(SPLIT_PERCENT) ? chance.between(1, most) : most);
            unsent.delete(0, segment.length());
            sentBytes += segment.length();
            deliver(chance.between(1, DELAY_MAX), () -> {
                received.addLast(segment);
                arrivedBytes += segment.length();
                if (isReceiverClosed) return;
                if (acknowledgedBytes() == takenBytes) acknowledgementDue = world.now() + ACK_DELAY;
                takenBytes = arrivedBytes;
            });
        }
        if (!unsent.isEmpty() || sentEnd == wantedEnd) return;
        var end = wantedEnd;
        sentEnd = end;
        deliver(lastArrival > world.now() ? 0 : DELAY_MAX, () -> {
            hasFinArrived |= end == End.FIN;
            arrivedEnd = end;
        });
    }

    private void deliver(long delay, Runnable arrival) {
        lastArrival = Math.max(lastArrival, world.now() + delay);
        world.at(lastArrival, () -> {
            if (isCut) return;
            arrival.run();
            onArrival.run();
        });
    }

    // For the receiver.

    public void onArrival(Runnable listener) {
        onArrival = listener;
    }

    public boolean hasUnread() {
        return !received.isEmpty();
    }

    /// Returns the next segment.
    public String read() {
        var segment = received.removeFirst();
        readBytes += segment.length();
        transmit();
        onRoom.run();
        return segment;
    }

    /// Returns the end that has arrived, even if bytes before it are unread.
    public End arrivedEnd() {
        return arrivedEnd;
    }

    boolean hasFinArrived() {
        return hasFinArrived;
    }

    long arrivedBytes() {
        return arrivedBytes;
    }

    /// Closes the socket that receives this stream. As in Linux, bytes that are unread, or arrive
    /// later, reset the connection.
    ///
    /// @param outgoing the stream that this socket sends
    public void closeSocket(TcpStream outgoing) {
        isReceiverClosed = true;
        onArrival = () -> outgoing.end(hasUnread() ? End.RESET : End.FIN);
        onArrival.run();
    }
}
