/// The rules up to version 4, for clusters that are being upgraded and for their logs and backups.
///
/// Under these rules the log carries commands, which every node executes after the commit, so the
/// leader must estimate their work beforehand. This package is frozen: its outcomes and counted steps
/// must stay those of the released programs. Only the wiring imports it, through [LegacyRules].
@NullMarked
package org.bellwether.legacy;

import org.jspecify.annotations.NullMarked;
