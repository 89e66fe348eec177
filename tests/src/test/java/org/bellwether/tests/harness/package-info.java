/// The fixtures of the tests: processes of `bell`, clusters of them, terminals, disks and machines.
@NullMarked
package org.bellwether.tests.harness;

import org.jspecify.annotations.NullMarked;
