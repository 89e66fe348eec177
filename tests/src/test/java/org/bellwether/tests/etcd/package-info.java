/// The port for the clients of etcd, with real clients and beside a real etcd.
@NullMarked
package org.bellwether.tests.etcd;

import org.jspecify.annotations.NullMarked;
