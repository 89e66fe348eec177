/// Carries calls by gRPC and as JSON. It knows no service.
@NullMarked
package org.bellwether.etcd.rpc;

import org.jspecify.annotations.NullMarked;
