package org.bellwether.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.bellwether.api.BlockingClient;
import org.bellwether.api.Item;
import org.bellwether.api.ItemListing;
import org.bellwether.api.KeyMirror;
import org.bellwether.testing.Await;
import org.bellwether.tests.soak.SoakApplication;

/// Transfers between accounts. Every listing, transaction and mirror must show the same total, and
/// in the end each account must have exactly the transfers that were acknowledged.
final class BankAccounts implements SoakApplication {
    private static final String PREFIX = "bank/account/";
    private static final int ACCOUNTS = 24;
    private static final int OPENING_BALANCE = 100;

    private final BankLoad load;
    private final Map<String, Long> expected = new ConcurrentHashMap<>();
    private final List<KeyMirror> mirrors = new ArrayList<>();
    /// The snapshots of the mirrors that no loop has checked yet.
    private final Queue<Map<String, String>> mirrored = new ConcurrentLinkedQueue<>();

    BankAccounts(BankLoad load) {
        this.load = load;
    }

    @Override
    public void start() {
        for (int i = 0; i < ACCOUNTS; i++) {
            load.anyStore().put(PREFIX + i, Integer.toString(OPENING_BALANCE));
            expected.put(PREFIX + i, (long) OPENING_BALANCE);
        }
        for (int client = 0; client < load.stores().size(); client++) {
            var store = load.stores().get(client);
            var mirror = load.own(store.mirror(PREFIX, mirrored::add));
            mirrors.add(mirror);
            load.repeat("transfer", client, 4, random -> transfer(store, random));
            load.repeat("audit", client, 1, _ -> audit(store, mirror));
        }
    }

    private void transfer(BlockingClient store, Random random) {
        int first = random.nextInt(ACCOUNTS);
        var from = PREFIX + first;
        var to = PREFIX + (first + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
        long wanted = random.nextInt(1, OPENING_BALANCE);
        long moved = store.transact(keys -> {
            long balance = Long.parseLong(keys.get(from).orElseThrow());
            if (balance < wanted) return 0L;
            keys.put(from, Long.toString(balance - wanted));
            keys.put(to, Long.toString(Long.parseLong(keys.get(to).orElseThrow()) + wanted));
            return wanted;
        });
        expected.merge(from, -moved, Long::sum);
        expected.merge(to, moved, Long::sum);
    }

    private void audit(BlockingClient store, KeyMirror mirror) {
        checkTotal(store.transact(keys -> keys.list(PREFIX)));
        var listing = store.list(PREFIX);
        checkTotal(balancesIn(listing));
        Await.until("the mirror", () -> {
            assertFalse(mirror.ended().isDone(), () -> "the mirror has ended: " + mirror.ended());
            return mirror.revision().compareTo(listing.revision()) >= 0;
        });
        checkMirrored();
    }

    private void checkMirrored() {
        for (var snapshot = mirrored.poll(); snapshot != null; snapshot = mirrored.poll())
            checkTotal(snapshot);
    }

    private static Map<String, String> balancesIn(ItemListing listing) {
        return listing.stream().collect(Collectors.toMap(Item::keyText, Item::text));
    }

    private static void checkTotal(Map<String, String> balances) {
        var amounts = balances.values().stream().mapToLong(Long::parseLong).summaryStatistics();
        assertEquals(ACCOUNTS, amounts.getCount(), balances::toString);
        assertEquals(ACCOUNTS * OPENING_BALANCE, amounts.getSum(), balances::toString);
        assertTrue(amounts.getMin() >= 0, balances::toString);
    }

    @Override
    public void finish() {
        var stored = balancesIn(load.anyStore().list(PREFIX));
        expected.forEach((key, balance) -> assertEquals(balance.toString(), stored.get(key), key));
        for (var mirror : mirrors) {
            Await.until("the mirror", () -> mirror.snapshot().equals(stored));
            mirror.close();
        }
        checkMirrored();
    }
}
