/// The connections of Redis clients: which requests run at the same time, the state of each client, and the form of the
/// table of commands.
@NullMarked
package org.bellwether.resp.connection;

import org.jspecify.annotations.NullMarked;
