/// Numbers that are stored as text.
@NullMarked
package org.bellwether.machine.number;

import org.jspecify.annotations.NullMarked;
