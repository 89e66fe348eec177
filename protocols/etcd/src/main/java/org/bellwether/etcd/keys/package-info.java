/// The services for keys, watches, leases, locks and elections.
@NullMarked
package org.bellwether.etcd.keys;

import org.jspecify.annotations.NullMarked;
