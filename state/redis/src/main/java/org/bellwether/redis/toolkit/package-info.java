/// The arguments, errors and replies of all commands.
@NullMarked
package org.bellwether.redis.toolkit;

import org.jspecify.annotations.NullMarked;
