package example;

import org.bellwether.client.Bellwether;

/// Makes a payment each second, ten times. Kill any node meanwhile, and the payments go on.
final class AccountsDemo {
    public static void main(String[] nodes) throws InterruptedException {
        try (var client = Bellwether.connect(nodes)) {
            var accounts = new AccountService(client);
            accounts.open("ann", 10_000);
            accounts.open("bob", 0);
            for (int i = 0; i < 10; i++) {
                accounts.transfer("ann", "bob", 25);
                IO.println("bob has " + accounts.balance("bob") + " of " + accounts.total());
                Thread.sleep(1_000);
            }
        }
    }
}
