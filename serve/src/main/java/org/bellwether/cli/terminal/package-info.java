/// Exit codes, expected failures, and output for terminals and scripts.
@NullMarked
package org.bellwether.cli.terminal;

import org.jspecify.annotations.NullMarked;
