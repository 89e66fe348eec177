/// The rules for dependencies between packages.
@NullMarked
package org.bellwether.tests.architecture;

import org.jspecify.annotations.NullMarked;
