/// Copies a running etcd into a cluster.
@NullMarked
package org.bellwether.etcd.importing;

import org.jspecify.annotations.NullMarked;
