/// Large and odd requests to nodes with the smallest heap, and bursts to nodes with little CPU.
@NullMarked
package org.bellwether.tests.heap;

import org.jspecify.annotations.NullMarked;
