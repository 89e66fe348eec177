package org.bellwether.machine;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Read;
import org.bellwether.api.StoreCall;
import org.bellwether.api.StoreRequest;
import org.bellwether.machine.keyspace.ChangedKeyspace.Location;
import org.bellwether.machine.keyspace.ValueType;
import org.bellwether.machine.scope.Poll;
import org.bellwether.storage.Stamp;

/// Finds the [Poll]s among the steps of one write.
final class PollFinder {
    private static final int POLLS_MAX = 256;
    /// Some libraries count the time from 1970 in their own time zone.
    private static final long CLOCK_TOLERANCE_SECONDS = 15 * 60 * 60;
    private static final int TIME_DIGITS_MAX = 15;

    private final List<Poll> polls = new ArrayList<>();
    private final long nowSeconds;

    PollFinder(Stamp now) {
        this.nowSeconds = now.clockMillis() / 1000;
    }

    List<Poll> polls() {
        return polls;
    }

    void clear() {
        polls.clear();
    }

    void onStep(int database, StoreRequest step) {
        if (step instanceof Command.InDatabase it) onStep(it.database(), it.command());
        if (step instanceof Read.InDatabase it) onStep(it.database(), it.read());
        if (step instanceof Command.DefinedCall it) onCall(database, it.storeCall());
        if (step instanceof Read.DefinedQuery it) onCall(database, it.storeCall());
    }

    private void onCall(int database, StoreCall call) {
        var arguments = call.arguments();
        switch (call.signature().name()) {
            case "LPOP", "RPOP", "LMPOP", "BLPOP", "BRPOP", "BLMPOP" ->
                add(database, call.keys(), ValueType.LIST, Poll.Form.POP);
            case "ZPOPMIN", "ZPOPMAX", "ZMPOP", "BZPOPMIN", "BZPOPMAX", "BZMPOP" ->
                add(database, call.keys(), ValueType.ZSET, Poll.Form.POP);
            case "LMOVE", "RPOPLPUSH" -> {
                if (!arguments.get(0).equals(arguments.get(1)))
                    add(database, arguments.subList(0, 1), ValueType.LIST, Poll.Form.MOVE);
            }
            case "XREADGROUP" -> add(database, call.keys(), ValueType.STREAM, Poll.Form.MOVE);
            case "ZRANGEBYSCORE" -> onScores(database, arguments);
            case "ZRANGE" -> {
                if (arguments.size() > 3 && isWord(arguments.get(3), "byscore"))
                    onScores(database, arguments);
            }
            default -> {
            }
        }
    }

    private void onScores(int database, List<Bytes> arguments) {
        boolean isDue = isWord(arguments.get(1), "-inf") && isPresentTime(arguments.get(2));
        add(database, arguments.subList(0, 1), ValueType.ZSET,
                isDue ? Poll.Form.DUE_SCORES : Poll.Form.OTHER_SCORES);
    }

    private static boolean isWord(Bytes argument, String word) {
        return argument.length() == word.length() && argument.toUtf8().equalsIgnoreCase(word);
    }

    /// Accepts seconds and milliseconds, and ignores a fraction.
    private boolean isPresentTime(Bytes score) {
        long time = 0;
        for (int i = 0; i < Math.min(score.length(), TIME_DIGITS_MAX); i++) {
            int digit = score.array()[i] - '0';
            if (digit < 0 || digit > 9) break;
            time = 10 * time + digit;
        }
        return Math.abs(time - nowSeconds) < CLOCK_TOLERANCE_SECONDS
                || Math.abs(time / 1000 - nowSeconds) < CLOCK_TOLERANCE_SECONDS;
    }

    private void add(int database, List<Bytes> keys, ValueType type, Poll.Form form) {
        for (int i = 0; i < keys.size() && polls.size() < POLLS_MAX; i++)
            polls.add(new Poll(new Location(database, keys.get(i)), type, form));
    }
}
