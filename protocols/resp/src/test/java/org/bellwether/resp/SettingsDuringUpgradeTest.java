package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SettingsDuringUpgradeTest {
    @Test
    void aNodesOwnSettingsGoToTheClusterAtTheEndOfTheUpgrade() throws Exception {
        try (var node = new FakeNode(); var client = node.connect()) {
            assertEquals("+OK", client.say("CONFIG SET notify-keyspace-events Ex"));
            assertFalse(wasStored(node));

            node.store(store -> store.claimsVersion5 = true);

            Await.eagerly("a write of the settings", () -> wasStored(node));
        }
    }

    private static boolean wasStored(FakeNode node) {
        try {
            return node.store(store -> store.asked.contains("SettingsEdit"));
        } catch (Exception broken) {
            throw new AssertionError(broken);
        }
    }
}
