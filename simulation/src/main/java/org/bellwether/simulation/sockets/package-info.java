/// Simulates the TCP connections of clients, behind Netty's interfaces.
@NullMarked
package org.bellwether.simulation.sockets;

import org.jspecify.annotations.NullMarked;
