/// Serves the HTTP API. Each connection has Netty's codec and one handler, which passes the requests to
/// the routes. `docs/http.md` describes the protocol.
@NullMarked
package org.bellwether.http;

import org.jspecify.annotations.NullMarked;
