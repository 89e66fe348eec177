package org.bellwether.simulation.cluster;

import java.util.function.Function;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.ProgramRunner;
import org.bellwether.log.LogStore;
import org.bellwether.node.ReplaceableParts;
import org.bellwether.request.RequestOrder;
import org.bellwether.simulation.world.Chance;
import org.bellwether.storage.Storage;

/// Supplies the parts of a [SimulatedProcess] in which a test may plant a bug. Nodes are counted
/// from 0.
public interface ProcessWiring {
    LogStore wrapLog(int node, LogStore real);

    Storage wrapStorage(int node, Storage real);

    ReplaceableParts newParts(Chance chance);

    ProgramRunner newScriptRunner(KeyValueStore node);

    Function<RequestOrder.Host, RequestOrder> requestOrders();
}
