/// Describes a request to the store without performing it: databases, keys, version of the rules.
@NullMarked
package org.bellwether.request;

import org.jspecify.annotations.NullMarked;
