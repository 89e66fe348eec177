/// Says which history records the changes of a key, and which pages each history has (ADR 27). The
/// package `machine.keyspace` stores the pages.
@NullMarked
package org.bellwether.machine.history;

import org.jspecify.annotations.NullMarked;
