/// The commands on HyperLogLogs.
@NullMarked
package org.bellwether.machine.hyperloglog;

import org.jspecify.annotations.NullMarked;
