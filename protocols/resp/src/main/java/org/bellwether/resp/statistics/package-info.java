/// The figures and the logs of one node's Redis clients, which `INFO`, `SLOWLOG`, `LATENCY` and
/// `ACL LOG` show. Used on the event loop only.
@NullMarked
package org.bellwether.resp.statistics;

import org.jspecify.annotations.NullMarked;
