package org.bellwether.resp.session;

import org.bellwether.jobs.LibraryQueue;
import org.bellwether.redis.toolkit.Arguments;

/// Recognizes a connection of Celery by the keys in its first requests, because Celery does not name its connections.
///
/// A worker of Celery exits at any error reply, but connects again after a closed connection. So its connections are closed
/// in place of the errors of an overload or a lost majority. To a client, a closed connection means the same as `UNKNOWN`.
public final class CeleryDetector {
    /// Enough for the login, the choice of a database, and the first transaction.
    private static final int REQUESTS_MAX = 16;
    private static final int KEYS_MAX = 2;

    private int requests;
    private boolean isCelery;

    public void onRequest(Arguments arguments) {
        if (requests == REQUESTS_MAX) return;
        requests++;
        for (int at = 1; at <= KEYS_MAX && at < arguments.count(); at++) {
            isCelery |= LibraryQueue.isOfCelery(arguments.bytes(at));
        }
    }

    public boolean isCelery() {
        return isCelery;
    }
}
