/// Writes and reads the fields of log entries and of messages between nodes.
@NullMarked
package org.bellwether.fields;

import org.jspecify.annotations.NullMarked;
