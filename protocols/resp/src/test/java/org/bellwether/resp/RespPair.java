package org.bellwether.resp;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A client that sends the same commands to a real Redis and to a node, and tracks the state of both sessions.
final class RespPair implements AutoCloseable {
    final String name;
    final RespClient theirs;
    final RespClient ours;
    private final List<List<String>> queued = new ArrayList<>();
    private final WatchedKeys watched = new WatchedKeys();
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
                clients.forEach(client -> client.watched.swapped(Integer.parseInt(command.get(1)),
                        Integer.parseInt(command.get(2))));
            }
            case "watch" -> {
                if (ok) watched.add(database, command.subList(1, command.size()));
            }
            case "unwatch" -> {
                if (ok) watched.clear();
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
        watched.clear();
    }

    /// Whether only the node has run a transaction, after the database of a watched key was swapped
    /// away and back. Afterwards the two servers differ, so the conversation must end.
    boolean missedSwapBack(List<String> command, Replies replies) {
        return onlyNodeRan(command, replies) && watched.isAnySwappedBack();
    }

    /// Like [#missedSwapBack], for a watched key that may have been created and deleted again.
    boolean missedKeyThatCameAndWent(List<String> command, Replies replies) throws IOException {
        return onlyNodeRan(command, replies) && watched.isAnyAbsent(theirs);
    }

    private static boolean onlyNodeRan(List<String> command, Replies replies) {
        return command.getFirst().equalsIgnoreCase("exec") && replies.ours instanceof List
                && ("null array".equals(replies.theirs) || "null".equals(replies.theirs));
    }

    @Override
    public void close() throws IOException {
        theirs.close();
        ours.close();
    }
}
