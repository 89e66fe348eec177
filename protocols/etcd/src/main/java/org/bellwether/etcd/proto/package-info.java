/// The messages, which the build generates from `src/main/protobuf`.
@NullMarked
package org.bellwether.etcd.proto;

import org.jspecify.annotations.NullMarked;
