/// Clusters that grow, shrink and move.
@NullMarked
package org.bellwether.tests.membership;

import org.jspecify.annotations.NullMarked;
