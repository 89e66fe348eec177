/// The tools for the commands of all value types: arguments, the keys of a database, and a reply in Redis's protocol.
@NullMarked
package org.bellwether.machine.call;

import org.jspecify.annotations.NullMarked;
