/// Clients that record what they did, for the check of linearizability.
@NullMarked
package org.bellwether.tests.history;

import org.jspecify.annotations.NullMarked;
