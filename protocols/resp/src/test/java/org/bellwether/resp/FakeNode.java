package org.bellwether.resp;

import java.time.Duration;

/// The timeout of the tests of this package in the module `server`.
final class FakeNode {
    static final Duration HANG = RealNode.HANG;

    private FakeNode() {}
}
