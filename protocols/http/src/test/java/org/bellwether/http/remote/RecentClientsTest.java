package org.bellwether.http.remote;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.UUID;
import org.junit.jupiter.api.Test;

class RecentClientsTest {
    private static final long KEPT = RecentClients.KEPT.toNanos();

    private final RecentClients clients = new RecentClients();

    /// The clock wraps around just after the start.
    private boolean admit(String user, int id, long nanos) {
        return clients.admit(user, new UUID(0, id), Long.MAX_VALUE - 5 + nanos);
    }

    private void fill(String user) {
        for (int id = 0; id < RecentClients.OF_USER_MAX; id++)
            assertTrue(admit(user, id, 0));
    }

    @Test
    void oneUserCannotTakeAllPlaces() {
        fill("ann");
        assertFalse(admit("ann", -1, 0));
        assertTrue(admit("ann", 0, 0));
        assertTrue(admit("bob", -1, 0));
    }

    @Test
    void allUsersTogetherHaveALimit() {
        for (int user = 0; user < RecentClients.ALL_MAX / RecentClients.OF_USER_MAX; user++)
            fill("user" + user);
        assertFalse(admit("ann", 0, KEPT));
        assertTrue(admit("ann", 0, KEPT + 1));
    }

    @Test
    void onlyAClientThatWritesKeepsItsPlace() {
        fill("ann");
        assertTrue(admit("ann", 0, KEPT));
        for (int id = 1; id < RecentClients.OF_USER_MAX; id++)
            assertTrue(admit("ann", -id, KEPT + 1));
        assertFalse(admit("ann", 1, KEPT + 1));
        assertTrue(admit("ann", 0, KEPT + 1));
    }
}
