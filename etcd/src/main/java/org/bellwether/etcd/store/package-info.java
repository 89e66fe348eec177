/// What all services share: the store in etcd's terms.
@NullMarked
package org.bellwether.etcd.store;

import org.jspecify.annotations.NullMarked;
