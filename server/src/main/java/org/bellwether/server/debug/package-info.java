/// What a node reports about its own process for `bell debug`: its log, threads and profile.
@NullMarked
package org.bellwether.server.debug;

import org.jspecify.annotations.NullMarked;
