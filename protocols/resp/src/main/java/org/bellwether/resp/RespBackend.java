package org.bellwether.resp;

import org.bellwether.resp.commands.ClusterClients;
import org.bellwether.resp.connection.AbandonedWrites;
import org.bellwether.resp.session.DumpWriter;
import org.bellwether.resp.session.RespNode;

/// The parts of a node that all its Redis ports use. Every node has them, also one without such a port.
public record RespBackend(RespNode node, RespScripts scripts, AbandonedWrites abandoned) {
    public RespBackend {
        scripts.setNode(node);
    }

    public RespBackend(RespNode node, RespScripts scripts) {
        this(node, scripts, new AbandonedWrites());
    }

    /// Called on the event loop when the node takes part: after its ports are made, and before they
    /// open.
    public void start() {
        var clients = new ClusterClients(node);
        node.questions().answerWith(clients::answer);
        node.start(new DumpWriter(node, scripts::functionCodes), clients::renewMonitors);
    }
}
