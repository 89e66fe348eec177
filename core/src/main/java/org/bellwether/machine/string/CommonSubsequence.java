package org.bellwether.machine.string;

import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.CallReply;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.keyspace.ValueType;

/// `LCS`: the longest common subsequence of two strings, by dynamic programming (Wagner and Fischer 1974).
final class CommonSubsequence {
    private static final int CELLS_PER_STEP = 4;
    private static final byte[] EMPTY = {};

    private final byte[] first;
    private final byte[] second;
    /// The length of the longest common subsequence, for each pair of prefixes.
    private final int[] lengths;
    // The prefixes that the walk back through the table has not passed yet.
    private int firstEnd;
    private int secondEnd;

    private CommonSubsequence(byte[] first, byte[] second) {
        this.first = first;
        this.second = second;
        this.firstEnd = first.length;
        this.secondEnd = second.length;
        this.lengths = new int[(first.length + 1) * (second.length + 1)];
        for (int i = 1; i <= first.length; i++) {
            for (int j = 1; j <= second.length; j++) {
                lengths[i * (second.length + 1) + j] = first[i - 1] == second[j - 1]
                        ? length(i - 1, j - 1) + 1
                        : Math.max(length(i - 1, j), length(i, j - 1));
            }
        }
    }

    static void lcs(Invocation call) {
        var first = find(call, 1);
        var second = find(call, 2);
        boolean wantsLength = false;
        boolean wantsMatches = false;
        boolean withMatchLength = false;
        long matchLengthMin = 0;
        for (int i = 3; i < call.count(); i++) {
            if (call.is(i, "len")) {
                wantsLength = true;
            } else if (call.is(i, "idx")) {
                wantsMatches = true;
            } else if (call.is(i, "withmatchlen")) {
                withMatchLength = true;
            } else if (call.is(i, "minmatchlen") && i + 1 < call.count()) {
                matchLengthMin = call.integer(++i);
            } else {
                throw CallError.syntax();
            }
        }
        if (wantsLength && wantsMatches)
            throw new CallError(
                    "ERR If you want both the length and indexes, please just use IDX.");
        call.work().add((first.length + 1L) * (second.length + 1L) / CELLS_PER_STEP);
        var table = new CommonSubsequence(first, second);
        if (wantsMatches) {
            table.writeMatches(call.reply(), matchLengthMin, withMatchLength);
        } else if (wantsLength) {
            call.reply().integer(table.length(first.length, second.length));
        } else {
            call.reply().string(table.subsequence());
        }
    }

    private static byte[] find(Invocation call, int index) {
        var type = call.keys().type(call.key(index));
        if (type != null && type != ValueType.STRING)
            throw new CallError("ERR The specified keys must contain string values");
        var value = StringValue.find(call, call.key(index));
        return value == null ? EMPTY : value.readAll();
    }

    private int length(int ofFirst, int ofSecond) {
        return lengths[ofFirst * (second.length + 1) + ofSecond];
    }

    /// Walks back to the start of the next run of bytes that both strings have, and returns its length; 0 if there is none.
    /// Among equally long subsequences it chooses the same as Redis.
    private int previousMatch() {
        int count = 0;
        while (firstEnd > 0 && secondEnd > 0) {
            if (first[firstEnd - 1] == second[secondEnd - 1]) {
                firstEnd--;
                secondEnd--;
                count++;
            } else if (count > 0) {
                break;
            } else if (length(firstEnd - 1, secondEnd) > length(firstEnd, secondEnd - 1)) {
                firstEnd--;
            } else {
                secondEnd--;
            }
        }
        return count;
    }

    private byte[] subsequence() {
        var bytes = new byte[length(first.length, second.length)];
        int at = bytes.length;
        for (int count = previousMatch(); count > 0; count = previousMatch()) {
            at -= count;
            System.arraycopy(first, firstEnd, bytes, at, count);
        }
        return bytes;
    }

    private void writeMatches(CallReply reply, long lengthMin, boolean withLength) {
        reply.map(2);
        reply.string("matches");
        int mark = reply.mark();
        int matches = 0;
        for (int count = previousMatch(); count > 0; count = previousMatch()) {
            if (count < lengthMin) continue;
            matches++;
            reply.array(withLength ? 3 : 2);
            writeRange(reply, firstEnd, count);
            writeRange(reply, secondEnd, count);
            if (withLength) reply.integer(count);
        }
        reply.insertArray(mark, matches);
        reply.string("len");
        reply.integer(length(first.length, second.length));
    }

    private static void writeRange(CallReply reply, int start, int count) {
        reply.array(2);
        reply.integer(start);
        reply.integer(start + count - 1L);
    }
}
