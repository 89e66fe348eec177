/// The options and replies that several types of collections share.
@NullMarked
package org.bellwether.redis.collection;

import org.jspecify.annotations.NullMarked;
