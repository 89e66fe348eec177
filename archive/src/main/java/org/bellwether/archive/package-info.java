/// The ways of data into a cluster and out of it: scheduled backups, import and export.
@NullMarked
package org.bellwether.archive;

import org.jspecify.annotations.NullMarked;
