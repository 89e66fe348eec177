/// The parts of a client's state that need no connection, such as its consistency and its name.
@NullMarked
package org.bellwether.resp.session;

import org.jspecify.annotations.NullMarked;
