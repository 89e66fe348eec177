/// Finds the node that a command contacts, and the login for it.
@NullMarked
package org.bellwether.cli.login;

import org.jspecify.annotations.NullMarked;
