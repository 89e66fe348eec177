/// The services for members, maintenance and users.
@NullMarked
package org.bellwether.etcd.admin;

import org.jspecify.annotations.NullMarked;
