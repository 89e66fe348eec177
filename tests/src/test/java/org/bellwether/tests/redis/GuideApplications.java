package org.bellwether.tests.redis;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;

/// The users and the settings of `docs/job-queues.md`, for the programs of [JobQueuesTest].
final class GuideApplications {
    private static final Path PAGE = Path.of("../docs/job-queues.md");

    private final GuideCluster cluster;
    private int requests;

    enum Way {
        HAPROXY, SENTINEL
    }

    GuideApplications(GuideCluster cluster) throws IOException {
        this.cluster = cluster;
        cluster.follow(PAGE);
    }

    /// Starts HAProxy, or returns the further lines that make a library use Sentinel.
    private String reach(Way way, String language) throws IOException {
        if (way == Way.SENTINEL) return cluster.block(PAGE, language, "mymaster");
        cluster.startHaProxy();
        return "";
    }

    static String userOf(QueueLibrary library) {
        return library.name().toLowerCase(Locale.ROOT);
    }

    String settingsOf(QueueLibrary library, Way way) throws IOException {
        return switch (library) {
            case SIDEKIQ -> settingsOfSidekiq(way);
            case BULLMQ -> settingsOfBullMq(way);
            case LARAVEL -> settingsOfLaravel();
            case CELERY -> cluster.save("celeryconfig.py",
                    cluster.block(PAGE, "python", "celeryconfig") + reach(way, "python"));
            case RQ -> cluster.save("settings.py",
                    cluster.block(PAGE, "python", "Worker(") + reach(way, "python"));
            case HUEY, HUEY_PRIORITY ->
                cluster.save("settings.py", cluster.block(PAGE, "python", "RedisHuey")
                        .replace("huey = ", reach(way, "python") + "huey = "));
        };
    }

    private String settingsOfSidekiq(Way way) throws IOException {
        var line = "Sidekiq.configure_server";
        return cluster.save("settings.rb",
                cluster.block(PAGE, "ruby", "localhost").replace(line, reach(way, "ruby") + line));
    }

    String settingsOfBullMq(Way way) throws IOException {
        return cluster.save("settings.js",
                cluster.block(PAGE, "js", "localhost") + reach(way, "js")
                        + "module.exports = connection;");
    }

    String settingsOfLaravel() throws IOException {
        cluster.startHaProxy();
        return cluster.save("settings.php", """
                <?php return ['redis' => [
                'options' => ['cluster' => 'redis', 'prefix' => 'laravel_database_'],
                %s]];""".formatted(cluster.block(PAGE, "php", "'phpredis'")));
    }

    /// Adds a job of each kind, and returns their IDs.
    List<String> addJobs(BellProcess producer) {
        var added = new ArrayList<String>();
        for (var kind : JobQueuesTest.KINDS) {
            Await.until(producer::text, () -> {
                // The underscore ends the ID, so that none is the beginning of another.
                var id = kind + "-" + requests++ + "_";
                producer.type(id);
                Await.until(producer::text, () -> producer.text().contains(id));
                return producer.lines().contains("added " + id) && added.add(id);
            });
        }
        return added;
    }
}
