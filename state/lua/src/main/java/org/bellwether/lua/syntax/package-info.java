/// The lexer and the parser, which turn source text into a tree of nodes.
@NullMarked
package org.bellwether.lua.syntax;

import org.jspecify.annotations.NullMarked;
