package io.ashlar.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Debian's Chromium in headless mode, controlled through chromedriver (W3C WebDriver). */
final class Browser implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Returns the center of an element, or the page's text if the element cannot be clicked. */
    private static final String PREPARE_CLICK =
            """
            ((xpath) => {
              const find = () => document.evaluate(xpath, document).iterateNext();
              removeEventListener('click', window.pendingClick, true);
              window.pendingClick = (event) => {
                if (find()?.contains(event.target)) {
                  window.pendingClick = null;
                } else {
                  event.preventDefault();
                  event.stopPropagation();
                }
              };
              addEventListener('click', window.pendingClick, { capture: true, once: true });
              find()?.scrollIntoView({ block: 'center' });
              const box = find()?.getClientRects()[0];
              const at = box && [box.x + box.width / 2, box.y + box.height / 2];
              return at && find().contains(document.elementFromPoint(...at)) ? at : document.body.innerText;
            })
            """;

    private static final Pattern PORT = Pattern.compile("started successfully on port (\\d+)");

    private final HttpClient client = HttpClient.newHttpClient();
    private final Program driver;
    private final String session;

    private Browser(Program driver, int width, int height) {
        this.driver = driver;
        String port = driver.awaitMatch("the driver listens", LIMIT, PORT);
        List<String> options =
                new ArrayList<>(List.of("--headless=new", "--disable-gpu", "--hide-scrollbars"));
        if (Program.isRoot()) {
            options.add("--no-sandbox"); // Chromium's sandbox does not run as root
        }
        // A window has a minimum width; an emulated screen does not.
        Map<String, ?> screen =
                Map.of("width", width, "height", height, "pixelRatio", 1, "mobile", false);
        String sessions = "http://127.0.0.1:" + port + "/session";
        JsonNode made =
                send(
                        sessions,
                        Map.of(
                                "capabilities",
                                Map.of(
                                        "alwaysMatch",
                                        Map.of(
                                                "goog:chromeOptions",
                                                Map.of(
                                                        "args",
                                                        options,
                                                        "mobileEmulation",
                                                        Map.of("deviceMetrics", screen)),
                                                "goog:loggingPrefs",
                                                Map.of("browser", "ALL")))));
        this.session = sessions + "/" + made.get("sessionId").asString();
    }

    /** Starts a browser. If Chromium is missing, skips the test, or fails it in CI. */
    static Browser start(int width, int height) {
        Program.require("chromium", "chromium");
        Program.require("chromedriver", "chromium-driver");
        return new Browser(Program.start(List.of("chromedriver", "--port=0")), width, height);
    }

    private JsonNode send(String uri, Map<String, ?> command) {
        try {
            HttpResponse<String> answer =
                    client.send(
                            HttpRequest.newBuilder(URI.create(uri))
                                    .timeout(LIMIT)
                                    .POST(
                                            HttpRequest.BodyPublishers.ofString(
                                                    Json.MAPPER.writeValueAsString(command)))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertEquals(200, answer.statusCode(), answer::body);
            return Json.MAPPER.readTree(answer.body()).get("value");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    void open(String uri) {
        send(session + "/url", Map.of("url", uri));
    }

    /** Evaluates a JavaScript expression on the page. */
    JsonNode value(String expression) {
        return send(
                session + "/execute/sync",
                Map.of("script", "return " + expression, "args", List.of()));
    }

    /** Returns the visible text of the first element that matches a CSS selector. */
    String text(String selector) {
        return value("document.querySelector('" + selector + "').innerText").asString();
    }

    /**
     * Clicks the first element that matches an XPath expression with the mouse, as soon as there is
     * one that nothing covers. A refresh of the page may move the element before the click arrives.
     * Such a click is hidden from the page, and repeated.
     */
    void click(String xpath) {
        Await.until(
                "a click hits " + xpath,
                LIMIT,
                () -> {
                    clickAt(
                            Await.until(
                                    xpath,
                                    LIMIT,
                                    () -> value(PREPARE_CLICK + "(\"" + xpath + "\")"),
                                    JsonNode::isArray));
                    return value("!window.pendingClick").asBoolean();
                });
    }

    private void clickAt(JsonNode at) {
        send(
                session + "/actions",
                Map.of(
                        "actions",
                        List.of(
                                Map.of(
                                        "type",
                                        "pointer",
                                        "id",
                                        "mouse",
                                        "actions",
                                        List.of(
                                                Map.of(
                                                        "type",
                                                        "pointerMove",
                                                        "duration",
                                                        0,
                                                        "x",
                                                        at.get(0).asInt(),
                                                        "y",
                                                        at.get(1).asInt()),
                                                Map.of("type", "pointerDown", "button", 0),
                                                Map.of("type", "pointerUp", "button", 0))))));
    }

    /** Waits until a visible element contains a text. */
    void awaitText(String selector, String wanted) {
        Await.until(
                wanted,
                LIMIT,
                () ->
                        value(
                                        "[document.querySelector('%s')].find(e => !e?.closest('[hidden]'))?.innerText ?? ''"
                                                .formatted(selector))
                                .asString(),
                text -> text.contains(wanted));
    }

    void emulate(int width, int height, String colorScheme) {
        send(
                session + "/goog/cdp/execute",
                Map.of(
                        "cmd",
                        "Emulation.setDeviceMetricsOverride",
                        "params",
                        Map.of(
                                "width",
                                width,
                                "height",
                                height,
                                "deviceScaleFactor",
                                1,
                                "mobile",
                                false)));
        send(
                session + "/goog/cdp/execute",
                Map.of(
                        "cmd",
                        "Emulation.setEmulatedMedia",
                        "params",
                        Map.of(
                                "features",
                                List.of(
                                        Map.of(
                                                "name",
                                                "prefers-color-scheme",
                                                "value",
                                                colorScheme)))));
    }

    /** Returns the serious and critical violations that axe-core finds on the page. */
    String violations() throws IOException {
        if (!value("'axe' in window").asBoolean()) {
            try (InputStream axe =
                    Objects.requireNonNull(getClass().getResourceAsStream("/axe.min.js"))) {
                send(
                        session + "/execute/sync",
                        Map.of("script", new String(axe.readAllBytes(), UTF_8), "args", List.of()));
            }
        }
        return value(
                        """
                        axe.run({ preload: false }).then(({ violations }) => violations
                          .filter(({ impact }) => ['serious', 'critical'].includes(impact))
                          .map(({ id, nodes }) => `${id}: ${nodes[0].html}`).join())
                        """)
                .asString();
    }

    /** Types on the keyboard. Special keys use WebDriver's code points. */
    void type(String keys) {
        List<Map<String, String>> actions = new ArrayList<>();
        keys.codePoints()
                .mapToObj(Character::toString)
                .forEach(key -> {
                    actions.add(Map.of("type", "keyDown", "value", key));
                    actions.add(Map.of("type", "keyUp", "value", key));
                });
        send(
                session + "/actions",
                Map.of(
                        "actions",
                        List.of(Map.of("type", "key", "id", "keys", "actions", actions))));
    }

    /**
     * Returns the browser's console messages, such as script errors and security policy violations.
     */
    List<String> complaints() {
        List<String> complaints = new ArrayList<>();
        for (JsonNode entry : send(session + "/se/log", Map.of("type", "browser"))) {
            complaints.add(entry.get("message").asString());
        }
        return complaints;
    }

    /** Saves a screenshot for manual inspection. */
    void picture(Path file) {
        try {
            HttpResponse<String> answer =
                    client.send(
                            HttpRequest.newBuilder(URI.create(session + "/screenshot")).build(),
                            HttpResponse.BodyHandlers.ofString());
            Files.createDirectories(file.getParent());
            Files.write(
                    file,
                    Base64.getDecoder()
                            .decode(Json.MAPPER.readTree(answer.body()).get("value").asString()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Closes the browser, then stops its driver. */
    @Override
    public void close() {
        try {
            client.send(
                    HttpRequest.newBuilder(URI.create(session)).DELETE().build(),
                    HttpResponse.BodyHandlers.discarding());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        } finally {
            driver.close();
            client.close();
        }
    }
}
