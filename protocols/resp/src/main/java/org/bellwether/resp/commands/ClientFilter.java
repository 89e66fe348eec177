package org.bellwether.resp.commands;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Locale;
import java.util.function.Predicate;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.resp.session.ClientLine;
import org.bellwether.resp.session.Session;

/// Reads the conditions of `CLIENT LIST` and `CLIENT KILL`.
final class ClientFilter {
    private ClientFilter() {}

    static Predicate<Session> ofList(Arguments arguments) {
        if (arguments.count() == 2) return _ -> true;
        if (arguments.count() == 4 && arguments.is(2, "type")) return ofType(arguments, 3);
        if (arguments.count() < 4 || !arguments.is(2, "id")) throw CommandError.syntax();
        var ids = new HashSet<Long>();
        for (int i = 3; i < arguments.count(); i++)
            ids.add(arguments.integer(i, 1, Long.MAX_VALUE, "ERR Invalid client ID"));
        return each -> ids.contains(each.id());
    }

    /// @param callerId of the client that has sent the command
    static Predicate<Session> ofKill(Arguments arguments, long callerId) {
        if (arguments.count() == 3)
            return each -> ClientLine.remote(each).equals(arguments.text(2));
        boolean skipsCaller = true;
        var conditions = new ArrayList<Predicate<Session>>();
        for (int i = 2; i < arguments.count(); i += 2) {
            if (i + 1 == arguments.count()) throw CommandError.syntax();
            if (arguments.is(i, "skipme")) {
                skipsCaller = arguments.is(i + 1, "yes");
                if (!skipsCaller && !arguments.is(i + 1, "no")) throw CommandError.syntax();
            } else {
                conditions.add(condition(arguments, i));
            }
        }
        if (skipsCaller) conditions.add(each -> each.id() != callerId);
        return each -> conditions.stream().allMatch(condition -> condition.test(each));
    }

    private static Predicate<Session> condition(Arguments arguments, int index) {
        var value = arguments.text(index + 1);
        return switch (arguments.text(index).toLowerCase(Locale.ROOT)) {
            case "id" -> {
                long id = arguments.integer(index + 1, 1, Long.MAX_VALUE,
                        "ERR client-id should be greater than 0");
                yield each -> each.id() == id;
            }
            case "addr" -> each -> ClientLine.remote(each).equals(value);
            case "laddr" -> each -> ClientLine.local(each).equals(value);
            case "type" -> ofType(arguments, index + 1);
            case "user" -> each -> each.auth().user().equals(value);
            case "maxage" -> {
                long age = arguments.integer(index + 1);

                yield each -> each.ageSeconds() >= age;
            }
            default -> throw CommandError.syntax();
        };
    }

    private static Predicate<Session> ofType(Arguments arguments, int index) {
        return switch (arguments.text(index).toLowerCase(Locale.ROOT)) {
            case "normal" -> each -> each.subscriptions().isEmpty();
            case "pubsub" -> each -> !each.subscriptions().isEmpty();
            // Nodes replicate over connections of another protocol.
            case "master", "replica", "slave" -> _ -> false;
            default -> throw new CommandError(
                    "ERR Unknown client type '" + arguments.text(index) + "'");
        };
    }
}
