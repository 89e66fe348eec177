/// How a node starts, refuses to start, and stops.
@NullMarked
package org.bellwether.tests.serve;

import org.jspecify.annotations.NullMarked;
