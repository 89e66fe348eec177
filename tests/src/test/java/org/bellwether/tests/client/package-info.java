/// The Java client on a cluster of processes, through faults.
@NullMarked
package org.bellwether.tests.client;

import org.jspecify.annotations.NullMarked;
