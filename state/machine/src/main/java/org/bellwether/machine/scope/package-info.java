/// The keys as one command sees and changes them. Its changes count only when it has ended.
@NullMarked
package org.bellwether.machine.scope;

import org.jspecify.annotations.NullMarked;
