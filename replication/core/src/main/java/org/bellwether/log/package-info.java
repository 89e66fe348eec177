/// The log on disk: its contract, the implementation in segment files, recovery and checksums.
@NullMarked
package org.bellwether.log;

import org.jspecify.annotations.NullMarked;
