/// Backups on a schedule, with the log between them, and the moments that they restore.
@NullMarked
package org.bellwether.archive.backups;

import org.jspecify.annotations.NullMarked;
