package org.bellwether.resp.statistics;

import org.bellwether.api.Settings;

/// All figures about the Redis clients of one node.
public record ClientStatistics(CommandStatistics commands, SlowLog slowLog, LatencySpikes spikes,
        AclLog aclLog, Counters counters, Rates rates, WaitingClients waiting) {
    public ClientStatistics() {
        this(new CommandStatistics(), new SlowLog(), new LatencySpikes(), new AclLog(),
                new Counters(), new Rates(), new WaitingClients());
    }

    public void configure(Settings settings) {
        slowLog.configure(settings);
        spikes.configure(settings);
        aclLog.configure(settings);
    }

    public void onSecond() {
        rates.measure(counters);
        slowLog.onSecond();
    }
}
