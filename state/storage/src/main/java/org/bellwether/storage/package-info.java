/// The storage contract and its implementation in memory.
@NullMarked
package org.bellwether.storage;

import org.jspecify.annotations.NullMarked;
