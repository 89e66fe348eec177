/// Reads all files and rows of a running node regularly, to find corruption that no client would meet.
@NullMarked
package org.bellwether.server.scrub;

import org.jspecify.annotations.NullMarked;
