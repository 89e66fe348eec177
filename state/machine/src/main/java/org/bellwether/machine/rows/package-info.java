/// Encodes the keys and values of rows; see `docs/formats.md`.
@NullMarked
package org.bellwether.machine.rows;

import org.jspecify.annotations.NullMarked;
