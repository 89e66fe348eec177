/// The routes of the HTTP API. They reach the node only through the package `api`.
@NullMarked
package org.bellwether.http.routes;

import org.jspecify.annotations.NullMarked;
