package example;

import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterView;
import org.bellwether.embedded.EmbeddedNode;
import org.bellwether.embedded.NodeConfig;

/// Three nodes in one JVM. The leader is closed, and the other two continue.
final class ThreeNodes {
    private static final Bytes GREETING = Bytes.utf8("greeting");
    private static final Bytes VISITS = Bytes.utf8("visits");

    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createTempDirectory("three-nodes");
        var config1 = NodeConfig.in(directory.resolve("n1")).listen("127.0.0.1:17501");
        var config2 = NodeConfig.in(directory.resolve("n2")).listen("127.0.0.1:17502");
        var config3 = NodeConfig.in(directory.resolve("n3")).listen("127.0.0.1:17503");

        try (var n1 = EmbeddedNode.create(config1);
                var n2 = EmbeddedNode.join(config2, n1.client());
                var n3 = EmbeddedNode.join(config3, n1.client())) {
            n2.client().put(GREETING, Bytes.utf8("hello")).join();
            System.out.println("n3 reads " + read(n3));

            // From now on, the cluster survives the loss of any node.
            while (voters(n1.cluster().join()) < 3)
                Thread.sleep(100);
            n1.close();

            n3.client().add(VISITS, 1).join();
            n2.client().update(GREETING, old -> Bytes
                    .utf8(old.orElseThrow().value().toUtf8() + " again")).join();
            System.out.println("without n1, n3 reads " + read(n3));
        }
    }

    private static String read(EmbeddedNode node) {
        return node.client().get(GREETING).join().orElseThrow().value().toUtf8();
    }

    private static long voters(ClusterView cluster) {
        return cluster.members().stream().filter(each -> each.member().voter()).count();
    }
}
