/// Serves the clients of etcd on one port.
@NullMarked
package org.bellwether.etcd;

import org.jspecify.annotations.NullMarked;
