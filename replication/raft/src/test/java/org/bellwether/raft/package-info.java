/// Tests of the consensus core: the claims of the paper, transcripts, and random faults.
@NullMarked
package org.bellwether.raft;

import org.jspecify.annotations.NullMarked;
