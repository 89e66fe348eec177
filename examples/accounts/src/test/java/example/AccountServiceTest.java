package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.Collections;
import java.util.NoSuchElementException;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.bellwether.embedded.EmbeddedNode;
import org.bellwether.embedded.NodeConfig;
import org.bellwether.embedded.NodeStartException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each test has a node of its own, on a free port.
class AccountServiceTest {
    private final EmbeddedNode node;
    private final AccountService accounts;

    AccountServiceTest(@TempDir Path directory) throws NodeStartException {
        node = EmbeddedNode.create(NodeConfig.in(directory).listen("127.0.0.1:0"));
        accounts = new AccountService(node.client());
        accounts.open("ann", 100);
        accounts.open("bob", 0);
    }

    @AfterEach
    void stopNode() {
        node.close();
    }

    @Test
    void concurrentPaymentsNeverOverdraw() throws InterruptedException {
        Callable<Boolean> payment = () -> accounts.transfer("ann", "bob", 10);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var paid = threads.invokeAll(Collections.nCopies(16, payment));
            assertEquals(10, paid.stream().filter(Future::resultNow).count());
        }
        assertEquals(100, accounts.balance("bob"));
        assertEquals(100, accounts.total());
    }

    @Test
    void aPaymentToAnUnknownAccountChangesNothing() {
        assertThrows(NoSuchElementException.class, () -> accounts.transfer("ann", "eve", 10));
        assertEquals(100, accounts.balance("ann"));
    }
}
