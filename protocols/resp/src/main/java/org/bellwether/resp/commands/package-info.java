/// The commands of Redis, translated into those of the package `api`.
@NullMarked
package org.bellwether.resp.commands;

import org.jspecify.annotations.NullMarked;
