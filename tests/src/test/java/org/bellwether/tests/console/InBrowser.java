package org.bellwether.tests.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.Browser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/// Gives each test a browser, in which no script may fail and no rule of the page may be broken.
@Tag("long")
@Timeout(300)
abstract class InBrowser {
    /// Lists the tags whose contrast is below the 4.5:1 of WCAG 2. A canvas blends the backgrounds.
    private static final String PALE_TAGS = """
            [...document.querySelectorAll('.tag')].filter(tag => {
              const canvas = new OffscreenCanvas(1, 1).getContext('2d');
              const paint = colour => {
                canvas.fillStyle = colour;
                canvas.fillRect(0, 0, 1, 1);
                const [r, g, b] = [...canvas.getImageData(0, 0, 1, 1).data].map(each => each / 255)
                    .map(each => each <= .04045 ? each / 12.92 : ((each + .055) / 1.055) ** 2.4);
                return .2126 * r + .7152 * g + .0722 * b + .05;
              };
              const behind = node => {
                if (node.parentElement) behind(node.parentElement);
                return paint(getComputedStyle(node).backgroundColor);
              };
              const ratio = behind(tag) / paint(getComputedStyle(tag).color);
              return Math.max(ratio, 1 / ratio) < 4.5;
            }).map(tag => tag.innerText).join()""";

    @TempDir
    Path dir;
    Browser browser;

    @BeforeAll
    static void needsChromium() {
        Browser.assumeInstalled();
    }

    @BeforeEach
    void openBrowser() throws Exception {
        browser = new Browser(dir);
    }

    @AfterEach
    void closeBrowser() {
        browser.close();
        assertEquals(List.of(), browser.faults());
    }

    static Jedis connect(Address node) {
        return new Jedis(node.host(), node.port(), Await.TIMEOUT_MILLIS);
    }

    /// Confirms the open dialog, and waits until it has closed.
    void confirm(String verb) {
        browser.click("dialog", verb);
        Await.until(() -> "the end of: " + browser.text("dialog"),
                () -> browser.text("dialog").isEmpty());
    }

    /// Confirms the open dialog, which must stay open and give this reason.
    void expectRefusal(String verb, String reason) {
        browser.click("dialog", verb);
        browser.await("dialog .problem", reason);
    }

    /// Waits until an expression of JavaScript is true.
    void awaitTrue(String expression) {
        Await.until(() -> expression + " in:\n" + browser.text("body"),
                () -> browser.evaluate(expression).equals("true"));
    }

    void logIn(String user, String password) {
        browser.fill("user", user);
        browser.fill("password", password);
        browser.click("main", "Log in");
    }

    /// Checks that the page fits a desk and a phone, and saves its pictures in `target/screenshots`.
    void lookAt(String name) throws IOException {
        lookAt(name, "body");
    }

    /// @param selector of the part that the pictures must show
    void lookAt(String name, String selector) throws IOException {
        var directory = Files.createDirectories(Path.of("target", "screenshots"));
        for (int width : List.of(390, 1200)) {
            browser.resize(width, 800);
            Await.until(name + " to fit " + width + " pixels", () -> browser
                    .evaluate("document.documentElement.scrollWidth <= " + width).equals("true"));
            browser.evaluate("document.querySelector('" + selector + "').scrollIntoView()");
            for (var scheme : List.of("dark", "light")) {
                browser.prefer(scheme);
                browser.evaluate("Promise.allSettled(document.getAnimations()"
                        + ".filter(each => each instanceof CSSTransition).map(each => each.finished))");
                assertEquals("", browser.evaluate(PALE_TAGS), scheme);
                Files.write(directory.resolve(name + "-" + scheme + "-" + width + ".png"),
                        browser.screenshot());
            }
        }
    }
}
