/// Applies the users, settings, voters and backup schedule of a cluster file.
@NullMarked
package org.bellwether.server.declared;

import org.jspecify.annotations.NullMarked;
