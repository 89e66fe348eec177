/// Reads the JSON that nodes send, for the programs that ask them.
@NullMarked
package org.bellwether.frontend.json;

import org.jspecify.annotations.NullMarked;
