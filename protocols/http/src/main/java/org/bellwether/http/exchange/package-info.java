/// One request and its reply, as a route sees them: target, parameters, login, errors.
@NullMarked
package org.bellwether.http.exchange;

import org.jspecify.annotations.NullMarked;
