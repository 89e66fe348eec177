package org.bellwether.tests.failover;

import java.util.List;
import org.bellwether.tests.redis.QueueLibrary;

/// How a library finds a server. The settings are those of `docs/job-queues.md`, without TLS and users.
enum ClientRoute {
    HAPROXY, SENTINEL;

    /// Returns the file of settings for the library's program.
    ///
    /// @param ports of HAProxy, or of the Sentinels
    String settings(QueueLibrary library, int database, List<Integer> ports) {
        return (this == HAPROXY ? ofHaProxy(library) : ofSentinel(library))
                .replace("PORTS", ports.toString()).replace("PORT", ports.getFirst().toString())
                .replace("DATABASE", Integer.toString(database))
                + common(library);
    }

    private static String ofHaProxy(QueueLibrary library) {
        return switch (library) {
            case SIDEKIQ -> "redis = { url: 'redis://127.0.0.1:PORT/DATABASE' }\n";
            case CELERY -> """
                    broker_url = 'redis://127.0.0.1:PORT/DATABASE'
                    broker_transport_options = {}
                    """;
            case RQ -> """
                    from redis import Redis
                    connection = Redis('127.0.0.1', PORT, DATABASE)
                    """;
            case BULLMQ -> "module.exports = { host: '127.0.0.1', port: PORT, db: DATABASE };";
            case LARAVEL -> throw new IllegalArgumentException();
        };
    }

    private static String ofSentinel(QueueLibrary library) {
        return switch (library) {
            case SIDEKIQ -> """
                    sentinels = PORTS.map { |port| { host: '127.0.0.1', port: port } }
                    redis = { url: 'redis://mymaster/DATABASE', sentinels: sentinels }
                    """;
            case CELERY -> """
                    broker_url = ';'.join(f'sentinel://127.0.0.1:{port}/DATABASE' for port in PORTS)
                    broker_transport_options = {'master_name': 'mymaster'}
                    """;
            case RQ -> """
                    from redis import Sentinel
                    sentinel = Sentinel([('127.0.0.1', port) for port in PORTS])
                    connection = sentinel.master_for('mymaster', db=DATABASE)
                    """;
            case BULLMQ -> """
                    const sentinels = PORTS.map((port) => ({ host: '127.0.0.1', port }));
                    module.exports = { name: 'mymaster', sentinels, db: DATABASE };
                    """;
            case LARAVEL -> throw new IllegalArgumentException();
        };
    }

    private static String common(QueueLibrary library) {
        return switch (library) {
            case SIDEKIQ -> """
                    Sidekiq.configure_server { |config| config.redis = redis }
                    Sidekiq.configure_client { |config| config.redis = redis }
                    """;
            // By default, Celery runs a job that it has recorded and then dropped after an hour.
            case CELERY -> """
                    task_acks_late = True
                    broker_transport_options['visibility_timeout'] = 20
                    """;
            case RQ, BULLMQ, LARAVEL -> "";
        };
    }
}
