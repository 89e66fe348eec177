/// The configuration of a node, and the checks that refuse it before the node starts.
@NullMarked
package org.bellwether.server.config;

import org.jspecify.annotations.NullMarked;
