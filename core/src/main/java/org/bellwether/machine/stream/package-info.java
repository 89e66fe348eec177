/// The commands on streams.
@NullMarked
package org.bellwether.machine.stream;

import org.jspecify.annotations.NullMarked;
