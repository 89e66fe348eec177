/// Checks the files of the console.
@NullMarked
package org.bellwether.console;

import org.jspecify.annotations.NullMarked;
