/// The HTTP client with which `bell`, a joining node and a node itself call other nodes.
@NullMarked
package org.bellwether.frontend.client;

import org.jspecify.annotations.NullMarked;
