package org.bellwether.tests.failover;

/// How the libraries are prepared for failures. Their programs get the name in the environment
/// variable `CLIENT_SETTINGS`.
enum ClientSettings {
    /// Follows `docs/job-queues.md`. Sidekiq, Celery and Huey drop a job that they have received if
    /// a later request for it fails, such as the one that stores its retry. These settings repeat
    /// such requests for longer than a failover takes, so the test tolerates no lost job.
    GUIDE,
    /// Sets only what the connection and the load need. Libraries then drop jobs, and their workers
    /// and schedulers can stop without exiting.
    DEFAULTS;

    static final ClientSettings CHOSEN = Boolean.getBoolean("bellwether.failover.defaults")
            ? DEFAULTS
            : GUIDE;
}
