/// Remembers the changes of keys that their rows do not show, so that `WATCH` notices them.
@NullMarked
package org.bellwether.machine.removals;

import org.jspecify.annotations.NullMarked;
