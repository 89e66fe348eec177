/// Objects in a directory or in a bucket of S3.
@NullMarked
package org.bellwether.archive.backups.store;

import org.jspecify.annotations.NullMarked;
