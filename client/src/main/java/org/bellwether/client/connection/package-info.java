/// **Internal:** not for applications. HTTP and TLS for all that calls a node: the Java client, `bell`,
/// a joining node and a node itself.
@NullMarked
package org.bellwether.client.connection;

import org.jspecify.annotations.NullMarked;
