/// `bench/run`: measures Bellwether beside its peers, and writes `bench/RESULTS.md` with its chart.
@NullMarked
package org.bellwether.bench.run;

import org.jspecify.annotations.NullMarked;
