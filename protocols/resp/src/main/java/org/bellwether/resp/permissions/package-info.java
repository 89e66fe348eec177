/// Which commands, keys and channels a user may name, in the terms of Redis's ACL.
@NullMarked
package org.bellwether.resp.permissions;

import org.jspecify.annotations.NullMarked;
