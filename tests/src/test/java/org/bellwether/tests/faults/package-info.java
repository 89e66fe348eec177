/// Clusters of processes under kills, full disks and corrupt files.
@NullMarked
package org.bellwether.tests.faults;

import org.jspecify.annotations.NullMarked;
