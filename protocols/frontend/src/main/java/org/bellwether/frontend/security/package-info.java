/// Users, their permissions and the cluster's security settings. Front ends ask this package for
/// the user of a client, and for its permissions.
@NullMarked
package org.bellwether.frontend.security;

import org.jspecify.annotations.NullMarked;
