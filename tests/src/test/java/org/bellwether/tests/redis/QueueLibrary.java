package org.bellwether.tests.redis;

import static org.bellwether.tests.redis.ApplicationCluster.PROGRAMS;
import static org.bellwether.tests.redis.ApplicationCluster.PYTHON;
import static org.bellwether.tests.redis.ApplicationCluster.succeeds;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.bellwether.tests.harness.BellProcess;

/// A published job queue, with its program in `applications`.
public enum QueueLibrary {
    BULLMQ, SIDEKIQ, CELERY, RQ, HUEY, HUEY_PRIORITY, LARAVEL;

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
            case HUEY, HUEY_PRIORITY -> List.of("env", "PYTHONPATH=" + directoryOfHuey(), PYTHON,
                    PROGRAMS.resolve("huey_jobs.py").toString());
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

    /// Debian 12 has no Huey, so its Python and its redis-py use that of another installation.
    private static String directoryOfHuey() {
        var python = System.getenv("TEST_HUEY_PYTHON");
        assumeTrue(python != null, "set TEST_HUEY_PYTHON to a Python that has Huey");
        try (var process = BellProcess.startAs(List.of(python), "-c",
                "import huey, os; print(os.path.dirname(huey.__path__[0]))")) {
            return process.awaitLine("/");
        }
    }

    private static List<String> command(String interpreter, String file) {
        return List.of(interpreter, PROGRAMS.resolve(file).toString());
    }
}
