/// Maps the keys of all databases, and the blocks of their collections, to the rows of the tables (ADR 16).
@NullMarked
package org.bellwether.machine.keyspace;

import org.jspecify.annotations.NullMarked;
