/// An installed cluster whose files are corrupt while it runs a job queue.
@NullMarked
package org.bellwether.tests.healing;

import org.jspecify.annotations.NullMarked;
