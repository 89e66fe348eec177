/// What all commands use: their arguments, errors and replies.
@NullMarked
package org.bellwether.redis.toolkit;

import org.jspecify.annotations.NullMarked;
