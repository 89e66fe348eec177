package org.bellwether.tests.failover;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.tests.redis.QueueLibrary;

/// How a library finds a server.
enum ClientRoute {
    HAPROXY, SENTINEL;

    private static final String PYTHON_LOGIN = """
            login = dict(username='USER', password='PASSWORD', ssl=True, ssl_ca_certs='CA_FILE')
            """;

    /// Returns the file of settings for the library's program.
    ///
    /// @param ports of HAProxy, or of the Sentinels
    String settings(QueueLibrary library, int database, List<Integer> ports, Path caFile) {
        var template = switch (library) {
            case SIDEKIQ -> sidekiq();
            case CELERY -> celery();
            case RQ -> redisPy();
            case HUEY -> huey("RedisHuey");
            case HUEY_PRIORITY -> huey("PriorityRedisHuey");
            case BULLMQ -> bullMq();
            case LARAVEL -> throw new IllegalArgumentException("Laravel is not measured");
        };
        return template.replace("PORTS", ports.toString())
                .replace("PORT", ports.getFirst().toString())
                .replace("DATABASE", Integer.toString(database))
                .replace("USER", ReplicatedServers.USER)
                .replace("PASSWORD", ReplicatedServers.PASSWORD)
                .replace("CA_FILE", caFile.toString());
    }

    private static String unlessDefaults(String lines) {
        return ClientSettings.CHOSEN == ClientSettings.DEFAULTS ? "" : lines;
    }

    /// Each Sidekiq process has a scheduler. The worker has those of eight, so that a fault is likely
    /// to meet a job on its way out of the schedule.
    private String sidekiq() {
        var address = switch (this) {
            case HAPROXY -> "redis = { url: 'redis://127.0.0.1:PORT/DATABASE' }";
            case SENTINEL -> """
                    sentinels = PORTS.map { |port| { host: '127.0.0.1', port: port, **login } }
                    """ + unlessDefaults("""
                    sentinels.each { |sentinel| sentinel[:reconnect_attempts] = 0 }
                    """) + """
                    redis = { url: 'rediss://mymaster/DATABASE', sentinels: sentinels }
                    redis.merge!(ssl: true, ssl_params: { ca_file: 'CA_FILE' })
                    """;
        };
        return """
                login = { username: 'USER', password: 'PASSWORD' }
                %s
                redis.merge!(login)
                """.formatted(address) + unlessDefaults("""
                redis.merge!(reconnect_attempts: [0, 0.1, 0.5] + [1] * 30)
                """) + """
                Sidekiq.configure_client { |config| config.redis = redis }
                Sidekiq.configure_server do |config|
                  config.redis = redis.merge(size: 16)
                  config[:poll_interval_average] = 0.5
                  config.on(:startup) { 7.times { Sidekiq::Scheduled::Poller.new(config).start } }
                end
                """;
    }

    private String celery() {
        var address = switch (this) {
            case HAPROXY -> """
                    broker_url = 'redis://USER:PASSWORD@127.0.0.1:PORT/DATABASE'
                    broker_transport_options = {}
                    """;
            case SENTINEL -> PYTHON_LOGIN + """
                    broker_url = ';'.join(f'sentinel://USER:PASSWORD@127.0.0.1:{port}/DATABASE'
                                          for port in PORTS)
                    broker_transport_options = {'master_name': 'mymaster', 'sentinel_kwargs': login}
                    broker_use_ssl = {'ssl_cert_reqs': 'required', 'ssl_ca_certs': 'CA_FILE'}
                    """;
        };
        // By default, Celery runs a job that it has recorded and then dropped after an hour.
        return address + unlessDefaults("""
                broker_transport_options['visibility_timeout'] = 20
                task_acks_late = True
                task_publish_retry_policy = dict(max_retries=60, interval_start=0,
                                                 interval_step=0.2, interval_max=0.5)
                """);
    }

    private String redisPy() {
        return switch (this) {
            case HAPROXY -> """
                    from redis import Redis
                    connection = Redis('127.0.0.1', PORT, DATABASE, 'PASSWORD', username='USER')
                    """;
            case SENTINEL -> PYTHON_LOGIN + """
                    from redis import Sentinel
                    nodes = [('127.0.0.1', port) for port in PORTS]
                    sentinel = Sentinel(nodes, sentinel_kwargs=login, **login)
                    connection = sentinel.master_for('mymaster', db=DATABASE)
                    """ + unlessDefaults("""
                    # redis-py forgets a Sentinel if two threads reorder the list at once.
                    class FixedOrder(list):
                        def __setitem__(self, *_):
                            pass

                    sentinel.sentinels = FixedOrder(sentinel.sentinels)
                    """);
        };
    }

    /// The option `retry` of redis-py does not cover the transactions that Huey sends for each job.
    private String huey(String className) {
        return redisPy() + """
                from huey import %1$s
                huey = %1$s('jobs', connection_pool=connection.connection_pool)
                """.formatted(className) + unlessDefaults("""
                import logging
                from redis import RedisError
                from redis.backoff import ConstantBackoff
                from redis.retry import Retry

                def retrying(call):
                    retry = Retry(ConstantBackoff(0.5), 60, (RedisError,))
                    return lambda *args, **options: retry.call_with_retry(
                        lambda: call(*args, **options), lambda error: logging.warning(repr(error)))

                for name in ('enqueue', 'add_to_schedule', 'peek_data', 'pop_data', 'put_data',
                             'delete_data'):
                    setattr(huey.storage, name, retrying(getattr(huey.storage, name)))
                """);
    }

    private String bullMq() {
        var address = switch (this) {
            case HAPROXY -> "host: '127.0.0.1', port: PORT";
            case SENTINEL -> """
                    name: 'mymaster', sentinels: PORTS.map((port) => ({ host: '127.0.0.1', port })),
                    sentinelUsername: 'USER', sentinelPassword: 'PASSWORD',
                    tls, sentinelTLS: tls, enableTLSForSentinelMode: true
                    """;
        };
        return """
                const tls = { ca: require('node:fs').readFileSync('CA_FILE') };
                module.exports = { username: 'USER', password: 'PASSWORD', db: DATABASE, %s };
                """.formatted(address);
    }
}
