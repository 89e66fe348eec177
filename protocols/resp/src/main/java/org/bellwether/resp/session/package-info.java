/// A command's view: its [RespRequest], its client's [Session], and the state of the port and
/// the node. The package `resp.connection` decides when a command runs, and no command imports it.
@NullMarked
package org.bellwether.resp.session;

import org.jspecify.annotations.NullMarked;
