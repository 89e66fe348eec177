/// The file access of the log and the tables: one folder without subfolders, real or simulated; and
/// operations on whole folders.
@NullMarked
package org.bellwether.disk;

import org.jspecify.annotations.NullMarked;
