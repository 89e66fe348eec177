/// Checks that released interfaces and running clusters keep working with this version.
@NullMarked
package org.bellwether.tests.released;

import org.jspecify.annotations.NullMarked;
