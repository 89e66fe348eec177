/// Sends HTTP requests to nodes, and reads their answers.
@NullMarked
package org.bellwether.cli.client;

import org.jspecify.annotations.NullMarked;
