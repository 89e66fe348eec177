/// The settings and the limits of a Redis port.
@NullMarked
package org.bellwether.resp.config;

import org.jspecify.annotations.NullMarked;
