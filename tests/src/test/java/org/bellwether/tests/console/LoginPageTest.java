package org.bellwether.tests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.util.List;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.Test;

class LoginPageTest extends InBrowser {
    @Test
    void anAdministratorAddsAUser_whoSeesOnlyItsPrefix() throws Exception {
        try (var cluster = TestCluster.secureWithRedis(dir)) {
            cluster.nodes().forEach(cluster::awaitReady);
            for (var key : List.of("app/own", "shared/note", "secret/key"))
                cluster.call(1, "PUT", "/v1/kv/" + key, "value".getBytes(UTF_8));
            var console = "https://" + cluster.http(1) + "/ui";
            browser.open(console);
            logIn("admin", "wrong-password");
            browser.await("main", "Error: wrong user or password.");
            lookAt("login");
            logIn("admin", TestCluster.ADMIN_PASSWORD);
            browser.await("li[aria-label=n2]", "version ");
            browser.click("main", "Invite a node");
            browser.click("dialog", "Create a token");
            browser.await("dialog", "BELLWETHER_TOKEN=");
            confirm("Close");
            browser.click("main", "Schedule backups");
            browser.fill("to", Files.createDirectory(dir.resolve("backups")).toString());
            browser.click("dialog", "Enable backups");
            browser.await("dialog pre", "bell ca save ca.key");
            confirm("Close");
            browser.click("nav", "Users");
            browser.click("main", "Add a user");
            browser.fill("name", "app");
            browser.fill("read", "app/\nshared/");
            browser.fill("write", "app/");
            browser.click("dialog", "Save");
            browser.await("dialog", "shown only once");
            var password = browser.text("dialog pre").lines().toList().getLast();
            confirm("Close");
            browser.await("main", "app/\nshared/");
            browser.click("tr:last-child", "Change");
            cluster.call(1, "PUT", "/v1/users/app",
                    """
                            {"rights": {"read": ["app/", "shared/"], "write": ["app/"], "channel": ["news"]}}"""
                            .getBytes(UTF_8));
            browser.click("dialog", "Save");
            browser.await("dialog", "This user has changed");
            confirm("Cancel");
            browser.await("main", "news");
            browser.click("tr:last-child", "Change");
            confirm("Save");
            lookAt("users");
            assertEquals("", browser.evaluate("document.cookie"));
            browser.click("header", "Log out");

            logIn("app", password);
            browser.click("nav", "Cluster");
            browser.await(".verdict", "can fail");
            assertFalse(browser.text("main").contains(dir.toString()));
            assertEquals("Cluster\nKeys", browser.text("nav"));
            assertEquals("0", browser.evaluate("document.querySelectorAll('main button').length"));
            browser.click("nav", "Keys");
            browser.click(".branches", "shared/");
            browser.click(".branches", "note");
            browser.await("[aria-label=Contents]", "value");
            assertFalse(browser.text("main").matches("(?s).*(secret|Delete).*"));
            browser.click(".branches", "app/");
            browser.click(".branches", "own");
            browser.await("[aria-label=Contents]", "Delete");
            browser.open(console + "#/keys?key=secret/key");
            browser.await(".problem", "may not");

            cluster.call(1, "DELETE", "/v1/users/app", new byte[0]);
            browser.await("main", "Log in");
        }
    }
}
