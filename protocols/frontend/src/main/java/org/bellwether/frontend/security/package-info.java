/// Users, their rights and the cluster's security settings. Front ends ask this package for the user of a client,
/// and for its rights.
@NullMarked
package org.bellwether.frontend.security;

import org.jspecify.annotations.NullMarked;
