package org.bellwether.resp.connection;

import org.bellwether.frontend.connections.ClientQuota;
import org.bellwether.frontend.connections.ClientWrites;
import org.bellwether.resp.session.RespPortState;
import org.bellwether.resp.session.Session;

/// The parts of one connection that each stage of a request uses. None of them knows a stage.
///
/// @param writes also knows whether the client has closed its side
/// @param turn   runs the connection at the end of this turn of the loop
record ConnectionParts(Session session, Lifecycle life, SocketInput input, SocketOutput output,
        ClientWrites writes, ClientQuota quota, RequestMemory memory, AdmissionShare share,
        ConnectionPops pops, PortTurns.Turn turn) {

    RespPortState server() {
        return session.server();
    }

    long nowNanos() {
        return server().nowNanos();
    }
}
