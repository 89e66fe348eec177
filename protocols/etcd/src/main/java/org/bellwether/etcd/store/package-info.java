/// The store in etcd's terms, shared by all services.
@NullMarked
package org.bellwether.etcd.store;

import org.jspecify.annotations.NullMarked;
