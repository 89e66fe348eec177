/// The libraries that encode and decode data: `cjson`, `cmsgpack` and `struct`.
@NullMarked
package org.bellwether.lua.codec;

import org.jspecify.annotations.NullMarked;
