/// The files, values and commands that people write by hand.
@NullMarked
package org.bellwether.text;

import org.jspecify.annotations.NullMarked;
