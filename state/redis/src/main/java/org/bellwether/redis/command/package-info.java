/// How a command is defined, found by its name, and run.
@NullMarked
package org.bellwether.redis.command;

import org.jspecify.annotations.NullMarked;
