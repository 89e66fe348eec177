/// The commands on strings.
@NullMarked
package org.bellwether.machine.string;

import org.jspecify.annotations.NullMarked;
