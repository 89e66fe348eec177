/// Parses and checks the values of options that several commands have.
@NullMarked
package org.bellwether.cli.options;

import org.jspecify.annotations.NullMarked;
