package org.bellwether.cli.debug;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.bellwether.cli.monitoring.MetricsText;
import org.bellwether.client.connection.NodeHttp;
import org.bellwether.daemon.client.NodeClient;
import org.bellwether.daemon.client.NodeClient.Answer;
import org.bellwether.daemon.client.NodeClient.Call;
import org.bellwether.daemon.client.NodeJson;
import org.bellwether.daemon.client.ServerProblem;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.daemon.terminal.Printable;

/// Collects the files of one node, and keeps only their redacted form. A request that fails leaves
/// a gap, because a broken node's other answers are still of use.
final class NodeCapture {
    private final String name;
    private final NodeClient client;
    private final Redactor redactor;
    private final Map<String, byte[]> files = new TreeMap<>();
    private final List<MetricsText> metrics = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();

    NodeCapture(String name, NodeClient client, Redactor redactor) {
        this.name = name;
        this.client = client;
        this.redactor = redactor;
    }

    String name() {
        return name;
    }

    /// Returns the files by name; none if the node has not answered.
    Map<String, byte[]> files() {
        return files;
    }

    /// Returns the fields of a report; none if it is missing.
    Map<?, ?> read(JsonReport report) {
        var file = files.get(report.file());
        return file == null ? Map.of() : NodeJson.object(file);
    }

    /// Returns up to two readings, the earlier one first.
    List<MetricsText> metrics() {
        return metrics;
    }

    /// Returns what is missing, and why.
    List<String> gaps() {
        return gaps;
    }

    /// @param window the time between the two readings of the metrics
    void collect(String clusterId, Duration window) {
        attempt("all files", () -> addStatus(clusterId));
        if (files.isEmpty()) return;
        addMetrics("metrics-before.txt");
        long end = System.nanoTime() + window.toNanos();
        while (end - System.nanoTime() > 0)
            LockSupport.parkNanos(end - System.nanoTime());
        addMetrics("metrics.txt");
        for (var report : List.of(JsonReport.VERSION, JsonReport.EVENTS, JsonReport.ACTIVITY,
                JsonReport.LOAD))
            fetch(report);
        attempt("log.txt, threads.txt and runtime.json", this::addProcess);
    }

    /// @param patient a client whose timeout covers the recording
    void profile(NodeClient patient, int seconds) {
        if (files.isEmpty()) return;
        attempt("profile.jfr", () -> {
            var fields = NodeJson.object(
                    successful(patient.ask(Call.get("/v1/debug/profile?seconds=" + seconds))));
            files.put("profile.jfr", Base64.getDecoder().decode(NodeJson.text(fields, "jfr_b64")));
            addText("profile.txt", NodeJson.text(fields, "summary"));
        });
    }

    private void addStatus(String clusterId) {
        var answer = get(JsonReport.STATUS.route());
        if (!NodeJson.text(NodeJson.object(answer), "cluster_id").equals(clusterId)
                || !answer.header(NodeHttp.NODE_HEADER).equals(name))
            throw new Failure(Exit.UNAVAILABLE, "another node answers at " + answer.node());
        add(JsonReport.STATUS, answer);
        // A replica would only ask the leader.
        if (answer.header("KV-Role").equals("leader")) fetch(JsonReport.QUEUES);
    }

    private void addMetrics(String file) {
        attempt(file, () -> {
            var text = redactor.metrics(get("/metrics").text());
            addText(file, text);
            metrics.add(MetricsText.parse(text, System.nanoTime()));
        });
    }

    private void addProcess() {
        var fields = NodeJson.object(get("/v1/debug"));
        if (fields.get("settings") instanceof Map<?, ?> settings) addSettings(settings);
        if (fields.get("runtime") instanceof Map<?, ?> runtime) addJson("runtime.json", runtime);
        addText("threads.txt", NodeJson.text(fields, "threads"));
        addText("log.txt", NodeJson.texts(fields, "log").stream().map(redactor::message)
                .map(message -> Printable.lines(message.replace("\t", "    ")) + "\n")
                .collect(Collectors.joining()));
    }

    private void addSettings(Map<?, ?> settings) {
        addJson("settings.json", redactor.settings(settings));
    }

    private void fetch(JsonReport report) {
        attempt(report.file(), () -> add(report, get(report.route())));
    }

    private void add(JsonReport report, Answer answer) {
        addJson(report.file(), redactor.json(NodeJson.object(answer), report.kept()));
    }

    private void addJson(String file, Map<?, ?> fields) {
        addText(file, NodeJson.writeIndented(fields) + "\n");
    }

    private void addText(String file, String text) {
        files.put(file, text.getBytes(UTF_8));
    }

    private Answer get(String route) {
        return successful(client.ask(Call.get(route)));
    }

    private static Answer successful(Answer answer) {
        if (answer.status() != 200) throw ServerProblem.failure(answer);
        return answer;
    }

    private void attempt(String what, Runnable step) {
        try {
            step.run();
        } catch (Failure failed) {
            gaps.add(Printable.line(name + " lacks " + what + ": "
                    + redactor.message(String.valueOf(failed.getMessage()))));
        }
    }
}
