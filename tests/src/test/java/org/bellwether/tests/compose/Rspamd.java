package org.bellwether.tests.compose;

import static java.util.stream.Collectors.joining;
import static org.bellwether.tests.harness.BashRunner.assertContains;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BashRunner;

/// The machine's Rspamd, in a container of the project's network. That network has no way out, so
/// Rspamd's DNS queries and downloads stay inside it.
final class Rspamd {
    private static final int MAILS_PER_CLASS = 5;

    private record Mail(String verdict, String text) {}

    private final BashRunner shell;
    private final Random random = new Random(1);
    private final List<Mail> learned = new ArrayList<>();

    private Rspamd(BashRunner shell) {
        this.shell = shell;
    }

    static Rspamd start(ComposeFixture project, String host, String password) throws IOException {
        var shell = project.shell;
        shell.run("mkdir -p etc tmp {run,var/lib,var/log}/rspamd; cp -rL /etc/rspamd etc");
        var overrides = "etc/rspamd/override.d/";
        project.write(overrides + "redis.conf",
                "servers = \"%s\"; password = \"%s\";\n".formatted(host, password));
        // Each word is in only one mail, so a mail's verdict shows that this very mail is stored.
        project.write(overrides + "classifier-bayes.conf", "min_learns = 1; min_token_hits = 1;\n");
        // Compiling the rules and the list of domains is slow, and no DNS blocklist can answer.
        project.write("etc/rspamd/domains", "com\n");
        project.write(overrides + "options.inc", """
                disable_hyperscan = true;
                url_tld = "/etc/rspamd/domains";
                dns { timeout = 0.1s; retransmits = 1; }
                """);
        project.importPrograms("localhost/rspamd", "/usr/bin/rspam{d,c}",
                "etc tmp run var /usr/share/rspamd", "");
        // At its start, Rspamd waits for the lookup of each public server.
        shell.run("docker run -d --name rspamd --network shop_default"
                + " -e RES_OPTIONS='timeout:1 attempts:1' localhost/rspamd"
                + " rspamd --no-fork --insecure");
        shell.await("docker exec rspamd rspamc uptime", said -> said.contains("Uptime"));
        return new Rspamd(shell);
    }

    /// Waits for the end of a failover. Each try has a new mail, because Rspamd refuses to learn
    /// one twice.
    void awaitLearning() {
        var said = new StringBuilder();
        Await.until(said::toString, () -> {
            var done = shell.attempt(rspamc("learn_ham", newMail("ham")));
            said.append(done);
            return done.output().contains("success = true");
        });
    }

    /// Learns new mails, and classifies them and all earlier ones. Nothing is retried.
    void learnAndClassify() {
        for (int count = 0; count < MAILS_PER_CLASS; count++) {
            for (var verdict : List.of("spam", "ham")) {
                var mail = newMail(verdict);
                assertContains("success = true", shell.run(rspamc("learn_" + verdict, mail)));
                learned.add(mail);
            }
        }
        for (var mail : learned)
            assertContains(mail.verdict().equals("spam") ? "BAYES_SPAM" : "BAYES_HAM",
                    shell.run(rspamc("symbols", mail)));
    }

    private Mail newMail(String verdict) {
        return new Mail(verdict, Stream.generate(this::newWord).limit(60).collect(joining(" ")));
    }

    private String newWord() {
        return random.ints(7, 'a', 'z' + 1).mapToObj(Character::toString).collect(joining());
    }

    private static String rspamc(String command, Mail mail) {
        return "printf 'Content-Type: text/plain\\n\\n%s\\n' | docker exec -i rspamd rspamc %s"
                .formatted(mail.text(), command);
    }
}
