package org.bellwether.resp.scripts;

import org.bellwether.api.Draft;
import org.bellwether.api.Limits;

/// Divides the heap among the parts of one program: its request, its changes, the values of its
/// script, and replies. Each of them has a limit of its own, but a small heap cannot take the
/// largest of all at once.
final class ProgramMemory {
    /// The store holds a request encoded and decoded. The script's arguments count as its values.
    private static final int REQUEST_COPIES = 2;
    /// An argument of a write is copied into rows, and for the log.
    private static final int ARGUMENT_COPIES = 2;
    /// A command or a reply up to this size may use half of the memory that is kept spare, so that
    /// a script can go on after it has stored its largest argument.
    private static final int SMALL_BYTES_MAX = 64 * 1024;
    /// A reply exists in a buffer that grows, and as an array.
    private static final int REPLY_COPIES = 3;
    /// What a script may still allocate, and a command may use while it runs, if nothing is free.
    private static final int ROOM_BYTES_MIN = 4 * 1024 * 1024;

    private final Draft draft;
    private final long heapBytes;
    private final long bytesMax;
    private final long requestBytes;
    private long scriptBytes;
    private long outputBytes;

    /// @param heapBytes   what the stored data leaves of the heap
    /// @param clientBytes the memory of all clients' requests and replies, which may include this one
    ProgramMemory(Draft draft, int codeBytes, long heapBytes, long clientBytes) {
        this.draft = draft;
        this.heapBytes = heapBytes;
        // The rest is for the node itself, for some clients, and for the gaps between large arrays.
        this.bytesMax = Math.max(0,
                heapBytes / 3 * 2 - Math.max(0, clientBytes - codeBytes - heapBytes / 16));
        this.requestBytes = (long) REQUEST_COPIES * codeBytes;
    }

    /// Returns what a script may hold: the longest reply and two copies of it, unless the heap is
    /// small, or the rest of the program takes too much of it.
    int scriptBytesMax() {
        long share = Math.min(3L * draft.bytesMax(), heapBytes / 5);
        return (int) Math.max(Limits.SCRIPT_MEMORY_BYTES_MAX,
                Math.min(share, scriptBytes + Math.max(freeBytes(), ROOM_BYTES_MIN)));
    }

    void setScriptBytes(long bytes) {
        scriptBytes = bytes;
    }

    /// @param bytes of the replies that the program keeps until its end
    void setOutputBytes(long bytes) {
        outputBytes = bytes;
    }

    /// Leaves the memory that is free to the next command.
    ///
    /// @throws ScriptStoppedException if its arguments do not fit
    void beforeCommand(long argumentBytes) {
        long needed = ARGUMENT_COPIES * argumentBytes;
        requireFree(needed);
        draft.limitStepMemory(Math.max(freeBytes() - needed, ROOM_BYTES_MIN));
    }

    /// @throws ScriptStoppedException if a reply of this size does not fit
    void requireRoomForReply(long bytes) {
        requireFree(REPLY_COPIES * bytes);
    }

    private void requireFree(long bytes) {
        long spare = bytes <= SMALL_BYTES_MAX ? heapBytes / 6 : 0;
        if (bytes > freeBytes() + spare) {
            throw ScriptStoppedException.limit(
                    bytesMax + " bytes of memory for its request, values, changes and replies");
        }
    }

    private long freeBytes() {
        // The garbage collector gives a row of about a megabyte up to twice its size.
        long changesBytes = draft.heldBytes() / 2 * 3;
        return bytesMax - requestBytes - changesBytes - scriptBytes - outputBytes;
    }
}
