/// Large and odd requests to nodes with the smallest heap.
@NullMarked
package org.bellwether.tests.heap;

import org.jspecify.annotations.NullMarked;
