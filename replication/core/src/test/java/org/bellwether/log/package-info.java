/// Tests of the log on disk: crashes, corruption and full disks.
@NullMarked
package org.bellwether.log;

import org.jspecify.annotations.NullMarked;
