/// Reads the keys and histories of applied entries, from the tables or from a view of them.
@NullMarked
package org.bellwether.machine.views;

import org.jspecify.annotations.NullMarked;
