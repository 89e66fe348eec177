/// The tree of nodes that a chunk is compiled to. Each node evaluates itself.
@NullMarked
package org.bellwether.lua.tree;

import org.jspecify.annotations.NullMarked;
