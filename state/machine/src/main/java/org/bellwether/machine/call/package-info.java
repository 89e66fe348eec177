/// The extension of the state machine: commands that it knows only by a table.
@NullMarked
package org.bellwether.machine.call;

import org.jspecify.annotations.NullMarked;
