/// Secure clusters on several machines.
@NullMarked
package org.bellwether.tests.security;

import org.jspecify.annotations.NullMarked;
