/// Serves the Java client, which sends encoded reads and writes to one route. Start reading at
/// [RemoteRoute].
@NullMarked
package org.bellwether.http.remote;

import org.jspecify.annotations.NullMarked;
