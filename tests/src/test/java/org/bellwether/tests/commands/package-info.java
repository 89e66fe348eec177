/// Commands of `bell` that contact nodes or start them, as users type them.
@NullMarked
package org.bellwether.tests.commands;

import org.jspecify.annotations.NullMarked;
