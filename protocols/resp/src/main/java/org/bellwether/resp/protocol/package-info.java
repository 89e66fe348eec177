/// The Redis protocol: parses requests and writes replies.
@NullMarked
package org.bellwether.resp.protocol;

import org.jspecify.annotations.NullMarked;
