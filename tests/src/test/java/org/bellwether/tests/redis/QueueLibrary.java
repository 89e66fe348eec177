package org.bellwether.tests.redis;

import static org.bellwether.tests.redis.ApplicationCluster.PROGRAMS;
import static org.bellwether.tests.redis.ApplicationCluster.PYTHON;
import static org.bellwether.tests.redis.ApplicationCluster.succeeds;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.tests.harness.BellProcess;

/// A published job queue, with its program in `applications`.
public enum QueueLibrary {
    BULLMQ, SIDEKIQ, CELERY, RQ, HUEY, HUEY_PRIORITY, LARAVEL;

    /// Returns the command that runs the program with a current version of the library. Skips the
    /// test if that is missing.
    public List<String> program() {
        return switch (this) {
            case BULLMQ -> ApplicationCluster.node("bullmq.js");
            case SIDEKIQ -> command(current("ruby"), "sidekiq_jobs.rb");
            case CELERY -> command(current("python3"), "celery_jobs.py");
            case RQ -> command(current("python3"), "rq_jobs.py");
            case HUEY, HUEY_PRIORITY -> List.of("env", "PYTHONPATH=" + directoryOfHuey(),
                    current("python3"), PROGRAMS.resolve("huey_jobs.py").toString());
            case LARAVEL -> command(current("php"), "laravel_jobs.php");
        };
    }

    /// Like [#program], but with the version of Debian 12 where tests keep its older requests.
    List<String> olderProgram() throws InterruptedException {
        return switch (this) {
            case BULLMQ, RQ, HUEY, HUEY_PRIORITY -> program();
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

    private static String current(String interpreter) {
        var directory = System.getenv("TEST_JOB_LIBRARIES");
        assumeTrue(directory != null && Files.isExecutable(Path.of(directory, interpreter)),
                "set TEST_JOB_LIBRARIES to the output of `build/job-libraries " + interpreter
                        + "`");
        return Path.of(directory, interpreter).toString();
    }

    /// Debian has no Huey, so its Python and its redis-py use that of another installation.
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
