/// Mutations: what the log carries under version 5 of the rules, their encoding, and those of them
/// that change whole keys.
@NullMarked
package org.bellwether.machine.mutation;

import org.jspecify.annotations.NullMarked;
