/// Decides when the leases of clients expire (ADR 27). Start reading at [LeaseKeeper]. The leader's
/// lease for reads is in `node.reads`.
@NullMarked
package org.bellwether.node.leases;

import org.jspecify.annotations.NullMarked;
