/// How a leader appends writes until version 5 of the rules is in effect: as commands, which every
/// node executes after the commit. So it must estimate their work beforehand. This package is frozen.
@NullMarked
package org.bellwether.node.writes.v4;

import org.jspecify.annotations.NullMarked;
