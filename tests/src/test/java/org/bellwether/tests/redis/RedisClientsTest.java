package org.bellwether.tests.redis;

import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestClassOrder;

/// Real Redis clients. All cases share one cluster, so each uses keys of its own, and starts again
/// the nodes that it has ended.
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
@Tag("integration")
class RedisClientsTest extends OnRedisCluster {
    @Nested
    class SingleServer extends SingleServerCases {
        SingleServer() {
            super(RedisClientsTest.this.cluster);
        }
    }

    @Nested
    class RedisCluster extends RedisClusterCases {
        RedisCluster() {
            super(RedisClientsTest.this.cluster);
        }
    }

    @Nested
    class Tools extends RedisToolCases {
        Tools() {
            super(RedisClientsTest.this.cluster);
        }
    }

    /// The last, because it removes a node.
    @Nested
    @Order(Integer.MAX_VALUE)
    class LeavingNode extends LeavingNodeCases {
        LeavingNode() {
            super(RedisClientsTest.this.cluster, RedisClientsTest.this.admin);
        }
    }
}
