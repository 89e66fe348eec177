/// A counted B+ tree whose blocks are rows. Every collection is one such tree (ADR 16).
@NullMarked
package org.bellwether.machine.tree;

import org.jspecify.annotations.NullMarked;
