package org.bellwether.tests.soak;

/// A request has failed in a way that a fault explains. It may have taken effect.
final class OutageException extends RuntimeException {
    OutageException(String what) {
        super(what);
    }

    OutageException(Exception cause) {
        super(cause);
    }
}
