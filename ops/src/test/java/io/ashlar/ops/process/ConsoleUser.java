package io.ashlar.ops.process;

import io.ashlar.ops.cli.CommandRunner;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;

/**
 * Uses the console's pages and forms in a browser. Every command that a form shows must be valid.
 */
abstract class ConsoleUser {

    @AutoClose final Browser browser = Browser.start(1280, 900);

    void visit(String page) {
        browser.value(
                "new Promise((done) => { addEventListener('hashchange', () => done()); location.hash = '%s'; })"
                        .formatted(page));
        awaitLoaded();
    }

    void awaitLoaded() {
        Await.until(
                "the page is loaded",
                Duration.ofMinutes(1),
                () -> browser.text("main"),
                text -> !text.contains("Loading") && !text.contains("is unknown"));
    }

    void act(String title, String... fields) {
        fill(title, fields);
        submit();
    }

    /** Opens the action whose title starts so, and types into fields, given as names and values. */
    void fill(String title, String... fields) {
        awaitLoaded();
        browser.click("//button[starts-with(@title, '%s')]".formatted(title));
        browser.awaitText("dialog[open]", title);
        for (int i = 0; i < fields.length; i += 2) {
            browser.value(
                    "document.querySelector('dialog [name=%s]').select()".formatted(fields[i]));
            browser.type(fields[i + 1]);
        }
        checkCommands("dialog pre");
    }

    void checkCommands(String selector) {
        for (String line : browser.text(selector).lines().toList()) {
            String[] words = line.substring("ashlar ".length()).replace("'", "").split(" ", -1);
            CommandRunner.commands(words).parseArgs(words);
        }
    }

    void submit() {
        browser.click("//dialog//button[@type='submit']");
        Await.until(
                "the form closes",
                Duration.ofMinutes(1),
                () ->
                        browser.value("document.querySelector('dialog[open]')?.innerText ?? ''")
                                .asString(),
                String::isEmpty);
    }
}
