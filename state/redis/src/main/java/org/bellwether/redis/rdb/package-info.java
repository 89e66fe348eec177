/// Writes and reads RDB, the format of Redis for `DUMP`, `FUNCTION DUMP` and its snapshots:
/// numbers, strings, and the sequences that Redis packs into one string.
@NullMarked
package org.bellwether.redis.rdb;

import org.jspecify.annotations.NullMarked;
