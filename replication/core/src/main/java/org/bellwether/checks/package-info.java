/// What each node checks about its own files, and how the other nodes learn of a failure.
@NullMarked
package org.bellwether.checks;

import org.jspecify.annotations.NullMarked;
