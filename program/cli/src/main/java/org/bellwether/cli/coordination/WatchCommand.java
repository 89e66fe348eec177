package org.bellwether.cli.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.bellwether.api.Bytes;
import org.bellwether.api.LockSteps;
import org.bellwether.cli.keys.KeyStream;
import org.bellwether.daemon.client.NodeClient;
import org.bellwether.daemon.client.NodeClient.Call;
import org.bellwether.daemon.client.NodeJson;
import org.bellwether.daemon.login.NodeOptions;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.daemon.terminal.Output;
import org.bellwether.daemon.terminal.Printable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "watch", description = {
        "Streams the changes of keys with a prefix.",
        "Prints revision, event, key and value, separated by tabs. If the node fails, the watch resumes on another node without missing a change."})
public final class WatchCommand implements Callable<Integer> {
    static final Set<String> CHANGES = Set.of("put", "delete", "expire");

    @Parameters(paramLabel = "PREFIX", arity = "0..1",
            description = "The key prefix (default: all keys).")
    private String prefix = "";

    @Option(names = "--initial", description = "Print the existing keys first.")
    private boolean wantsState;

    @Option(names = "--from", paramLabel = "REVISION",
            description = "Start at this revision, unless it has been compacted.")
    private @Nullable Long from;

    @Option(names = "--count", paramLabel = "N", description = "Exit after N lines.")
    private long linesLeft = Long.MAX_VALUE;

    @Option(names = "--json",
            description = "Print each event as a line of JSON, including the previous value.")
    private boolean json;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    /// The ID of the last event that has one.
    private String position = "";
    private boolean lacksValue;

    @Override
    public Integer call() throws InterruptedException {
        if (linesLeft < 1) throw new Failure(Exit.USAGE, "--count is at least 1");
        new RoamingClient(nodes).stream(this::request, lines -> {
            follow(lines);
            return linesLeft == 0;
        });
        return lacksValue ? Exit.UNAVAILABLE : Exit.OK;
    }

    private Call request() {
        var start = !position.isEmpty()
                ? "&after=" + position
                : from == null ? "" : "&from=" + from;
        // Only the previous item of a deleted key has its lease.
        boolean needsPrevious = json || !prefix.isEmpty();
        return Call.get("/v1/watch?prefix=" + NodeClient.escape(prefix) + "&initial=" + wantsState
                + "&prev=" + needsPrevious + NodeClient.WHOLE_VALUES + start);
    }

    private void follow(BufferedReader lines) throws IOException {
        while (linesLeft > 0) {
            var line = lines.readLine();
            // A broken connection can end within a line.
            if (line == null || !line.endsWith("}")) return;
            var event = NodeJson.object(line.getBytes(UTF_8));
            var kind = NodeJson.text(event, "event");
            if (event.containsKey("id")) position = NodeJson.text(event, "id");
            if (kind.equals("reset") && !position.isEmpty())
                System.err.println("bell: changes were lost, so all keys follow again");
            if (kind.equals("reset")) position = "";
            if (json && kind.equals("reset")) System.out.println(line);
            if (!CHANGES.contains(kind) || isOfQueue(event)) continue;
            if (event.containsKey("value_bytes")) {
                System.err.println("bell: the large value of " + printable(event, "key")
                        + " at revision " + NodeJson.number(event, "revision")
                        + " is missing, because " + KeyStream.whyMissing(event));
                lacksValue = true;
            }
            System.out.println(json
                    ? Printable.json(line)
                    : NodeJson.number(event, "revision") + "\t" + cellsOf(event));
            Output.check();
            linesLeft--;
        }
    }

    /// Whether a process enters or leaves the queue of the lock or election that the prefix names.
    private boolean isOfQueue(Map<?, ?> change) {
        var item = NodeJson.text(change, "event").equals("put") ? change : change.get("prev");
        return !prefix.isEmpty() && item instanceof Map<?, ?> fields
                && fields.get("lease") instanceof String lease
                && LockSteps.placeOf(Bytes.utf8(prefix), HexFormat.fromHexDigitsToLong(lease))
                        .equals(Bytes.utf8(NodeJson.text(change, "key")));
    }

    /// Returns the kind, the key and the value of a change.
    static String cellsOf(Map<?, ?> event) {
        var kind = NodeJson.text(event, "event");
        var value = event.containsKey("type")
                ? "(" + NodeJson.text(event, "cause") + ")"
                : event.containsKey("value_bytes")
                        ? "(" + NodeJson.number(event, "value_bytes") + " bytes, missing)"
                        : printable(event, "value");
        return kind + "\t" + printable(event, "key")
                + (kind.equals("put") ? "\t" + value : "");
    }

    private static String printable(Map<?, ?> event, String name) {
        return event.containsKey(name + "_b64")
                ? Printable.line(Base64.getDecoder().decode(NodeJson.text(event, name + "_b64")))
                : Printable.line(NodeJson.text(event, name));
    }
}
