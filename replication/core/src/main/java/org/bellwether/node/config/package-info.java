/// The settings with which a node starts.
@NullMarked
package org.bellwether.node.config;

import org.jspecify.annotations.NullMarked;
