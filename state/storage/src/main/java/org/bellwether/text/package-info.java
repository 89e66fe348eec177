/// Reads the files and values that people write by hand.
@NullMarked
package org.bellwether.text;

import org.jspecify.annotations.NullMarked;
