/// Seeded mutation fuzzers for the decoders of all modules. Each target is in the package of its decoder.
@NullMarked
package org.bellwether.tests.fuzz;

import org.jspecify.annotations.NullMarked;
