/// The file access of the log and the tables: one directory without subdirectories, real or simulated; and
/// operations on whole directories.
@NullMarked
package org.bellwether.disk;

import org.jspecify.annotations.NullMarked;
