/// Lists the keys that a client may read, page by page, for `SCAN` and `KEYS`.
@NullMarked
package org.bellwether.resp.listing;

import org.jspecify.annotations.NullMarked;
