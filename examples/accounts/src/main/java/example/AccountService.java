package example;

import java.util.NoSuchElementException;
import org.bellwether.api.BlockingClient;
import org.bellwether.api.KeyTransaction;
import org.bellwether.api.KeyValueClient;

/// Keeps balances, in cents. It has no code for failovers or retries, and runs on a cluster as on an
/// embedded node.
final class AccountService {
    private static final String PREFIX = "balance/";

    private final BlockingClient store;

    AccountService(KeyValueClient client) {
        this.store = client.blocking();
    }

    /// Returns false if the account exists already.
    boolean open(String name, long cents) {
        return store.putIfAbsent(PREFIX + name, Long.toString(cents));
    }

    long balance(String name) {
        return store.transact(keys -> balance(keys, name));
    }

    /// Returns false if the payer has too little.
    boolean transfer(String payer, String payee, long cents) {
        if (cents <= 0) throw new IllegalArgumentException("the amount must be positive");
        return store.transact(keys -> {
            long left = balance(keys, payer) - cents;
            if (left < 0) return false;
            keys.put(PREFIX + payer, Long.toString(left));
            keys.put(PREFIX + payee, Long.toString(balance(keys, payee) + cents));
            return true;
        });
    }

    /// Returns the sum of all balances at one moment.
    long total() {
        return store.list(PREFIX).stream().mapToLong(item -> Long.parseLong(item.text())).sum();
    }

    private static long balance(KeyTransaction keys, String name) {
        return Long.parseLong(keys.get(PREFIX + name)
                .orElseThrow(() -> new NoSuchElementException("no account is named " + name)));
    }
}
