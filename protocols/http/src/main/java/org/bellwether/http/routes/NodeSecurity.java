package org.bellwether.http.routes;

import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.bellwether.api.NodeId;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.frontend.tls.NodeTls;

/// The security state of a node, as the HTTP API sees it. Used on the node's event loop.
///
/// @param isSecurelyLinked whether the links with another node have certificates of the newest authority
/// @param openClients      counts the connections on all ports that would end if the cluster required TLS and a login
public record NodeSecurity(ClusterSecurity cluster, NodeTls tls, Predicate<NodeId> isSecurelyLinked,
        IntSupplier openClients) {}
