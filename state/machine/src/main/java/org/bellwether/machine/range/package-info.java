/// Ranges of keys, at the newest revision or an older one.
@NullMarked
package org.bellwether.machine.range;

import org.jspecify.annotations.NullMarked;
