package org.bellwether.tests.redis;

import static org.bellwether.tests.redis.ApplicationCluster.PROGRAMS;
import static org.bellwether.tests.redis.ApplicationCluster.PYTHON;
import static org.bellwether.tests.redis.ApplicationCluster.succeeds;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;

/// A published job queue, with its program in `applications`.
public enum QueueLibrary {
    BULLMQ, SIDEKIQ, CELERY, RQ, LARAVEL;

    /// Returns the command that runs the program. Skips the test if the library is missing.
    public List<String> program() throws InterruptedException {
        return switch (this) {
            case BULLMQ -> ApplicationCluster.node("bullmq.js");
            case SIDEKIQ -> {
                assumeTrue(succeeds("ruby", "-e", "require 'sidekiq'"),
                        "ruby-sidekiq is not installed");
                yield command("ruby", "sidekiq_jobs.rb");
            }
            case CELERY -> {
                assumeTrue(succeeds(PYTHON, "-c", "import celery, redis"),
                        "python3-celery or python3-redis is not installed");
                yield command(PYTHON, "celery_jobs.py");
            }
            case RQ -> {
                assumeTrue(succeeds(PYTHON, "-c", "import rq"), "python3-rq is not installed");
                yield command(PYTHON, "rq_jobs.py");
            }
            case LARAVEL -> {
                assumeTrue(succeeds("php", "-r", """
                        require 'Illuminate/Queue/autoload.php';
                        require 'Illuminate/Events/autoload.php';
                        require_once 'Illuminate/Redis/autoload.php'; new Redis;"""),
                        "php-cli, php-redis or php-illuminate-queue, -redis or -events is missing");
                yield command("php", "laravel_jobs.php");
            }
        };
    }

    private static List<String> command(String interpreter, String file) {
        return List.of(interpreter, PROGRAMS.resolve(file).toString());
    }
}
