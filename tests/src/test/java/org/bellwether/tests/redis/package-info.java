/// Real Redis clients, tools and libraries against clusters of processes.
@NullMarked
package org.bellwether.tests.redis;

import org.jspecify.annotations.NullMarked;
