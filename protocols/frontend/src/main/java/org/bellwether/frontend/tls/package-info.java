/// Certificates of the cluster, and TLS between nodes and for clients.
@NullMarked
package org.bellwether.frontend.tls;

import org.jspecify.annotations.NullMarked;
