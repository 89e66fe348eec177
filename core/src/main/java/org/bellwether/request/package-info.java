/// What a request to the store does and needs, found without performing it.
@NullMarked
package org.bellwether.request;

import org.jspecify.annotations.NullMarked;
