package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;

/// One kind of work that a client gives to a system.
record Load(String name, Generator generator) {
    /// Returns a load that gives one system its own variant, so that the two can be compared.
    Load replacedFor(ServerGroup special, Load variant) {
        return new Load(name, (servers, time, requests) -> {
            var chosen = servers.equals(special) ? variant : this;
            return chosen.generator.run(servers, time, requests);
        });
    }

    interface Generator {
        /// @param requests how many fit into the time, as far as the last turn tells
        Speed run(ServerGroup servers, Duration time, int requests) throws IOException;
    }

    /// The result of one turn, as the client has measured it.
    ///
    /// @param p99Millis NaN if it measures no latencies
    record Speed(long requests, double perSecond, double p99Millis) {}
}
