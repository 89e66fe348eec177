package org.bellwether.resp;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A client that sends the same commands to a real Redis and to a node, and tracks the state of both sessions.
final class RespPair implements AutoCloseable {
    final String name;
    final RespClient theirs;
    final RespClient ours;
    private final List<List<String>> queued = new ArrayList<>();
    private final Set<Integer> watchedDatabases = new HashSet<>();
    private boolean isWatchedDatabaseReplaced;
    private int database;
    private boolean transacting;

    RespPair(String name, RespClient theirs, RespClient ours) {
        this.name = name;
        this.theirs = theirs;
        this.ours = ours;
    }

    /// @param theirs the reply of Redis
    record Replies(Object theirs, Object ours) {}

    Replies say(List<String> command) throws IOException {
        var words = command.toArray(String[]::new);
        theirs.send(words);
        ours.send(words);
        return new Replies(theirs.read(), ours.read());
    }

    boolean isTransacting() {
        return transacting;
    }

    /// The queued commands, in their order.
    List<List<String>> queued() {
        return queued;
    }

    /// Updates the state of the session after equal replies.
    ///
    /// @param clients all that may watch keys, with this one
    void heard(List<String> command, Object reply, List<RespPair> clients) {
        if ("+QUEUED".equals(reply)) {
            queued.add(command);
            return;
        }
        boolean ok = "+OK".equals(reply);
        switch (command.getFirst().toLowerCase(Locale.ROOT)) {
            case "multi" -> transacting |= ok;
            case "select" -> {
                if (ok) database = Integer.parseInt(command.get(1));
            }
            case "swapdb" -> {
                if (!ok) return;
                var both = Stream.of(command.get(1), command.get(2)).map(Integer::valueOf).toList();
                clients.forEach(client -> client.onReplaced(both::contains));
            }
            case "flushdb" -> {
                if (ok) clients.forEach(client -> client.onReplaced(each -> each == database));
            }
            case "flushall" -> {
                if (ok) clients.forEach(client -> client.onReplaced(_ -> true));
            }
            case "watch" -> {
                if (ok) watchedDatabases.add(database);
            }
            case "unwatch" -> {
                if (ok) unwatch();
            }
            case "exec", "discard" -> {
                if (reply instanceof List<?> replies) {
                    for (int i = 0; i < replies.size(); i++)
                        heard(queued.get(i), replies.get(i), clients);
                }
                if (ok || !String.valueOf(reply).startsWith("-ERR")) end();
            }
            case "reset" -> {
                if (!"+RESET".equals(reply)) return;
                end();
                database = 0;
            }
            default -> {
            }
        }
    }

    private void end() {
        transacting = false;
        queued.clear();
        unwatch();
    }

    private void unwatch() {
        watchedDatabases.clear();
        isWatchedDatabaseReplaced = false;
    }

    private void onReplaced(Predicate<Integer> databases) {
        isWatchedDatabaseReplaced |= watchedDatabases.stream().anyMatch(databases);
    }

    /// Whether only the node has aborted a transaction, after the database of a watched key was
    /// flushed or swapped. Afterwards the two servers differ, so the conversation must end.
    boolean hasAbortedInDoubt(List<String> command, Replies replies) {
        return isWatchedDatabaseReplaced && command.getFirst().equalsIgnoreCase("exec")
                && replies.theirs instanceof List
                && ("null array".equals(replies.ours) || "null".equals(replies.ours));
    }

    @Override
    public void close() throws IOException {
        theirs.close();
        ours.close();
    }
}
