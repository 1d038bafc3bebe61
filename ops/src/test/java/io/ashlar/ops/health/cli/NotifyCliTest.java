package io.ashlar.ops.health.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.ops.cli.Remedies;
import io.ashlar.ops.health.notify.CatalogPeer;
import io.ashlar.ops.health.notify.Notifier;
import io.ashlar.ops.health.notify.Webhook;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code ashlar notify} against a real notifier and a webhook on loopback. */
class NotifyCliTest extends Remedies {

    @AutoClose private final Webhook webhook = new Webhook();

    NotifyCliTest(@TempDir Path peerDirectory) throws IOException {

        Notifier notifier =
                new Notifier(
                        "m1",
                        peerDirectory,
                        new CatalogPeer(site, site.catalog.tables()),
                        Optional::empty);
        site.beforeQuery =
                query -> {
                    if (query instanceof Query.ListReceivers) {
                        notifier.poll(0);
                    }
                };
    }

    private String add() {
        return "notify add hook --webhook " + webhook.url() + "/secret-path";
    }

    @Test
    void aReceiverIsTestedListedWithoutItsSecretsAndRemoved(@TempDir Path directory)
            throws IOException {
        Path token =
                Files.writeString(
                        directory.resolve("token"),
                        "\ufeffmy-token\r\n",
                        StandardCharsets.UTF_16LE);
        succeeds(add() + " --secret-file " + token, "added hook");
        assertEquals(List.of("Bearer my-token"), webhook.authorizations);
        assertEquals(
                List.of("hook", "webhook", "127.0.0.1", "ok"),
                List.of(ashlar("notify list").lines().toList().getLast().split(" +")));
        assertEquals(
                "",
                ((Answer.Receivers) site.ask(new Query.ListReceivers()))
                        .rows()
                        .getFirst()
                        .settings());
        fails("receiver 'hook' exists", add());
        succeeds("notify remove hook", "removed hook");
        fails("there is no receiver 'hook'", "notify test hook");
    }

    @Test
    void aReceiverThatRefusesTheTestMessageIsNotAdded() throws IOException {
        webhook.status = 403;
        fails("HTTP status 403", add());
        assertEquals(0, json("-o json notify list").get("receivers").size());
    }

    @Test
    @Covers(problems = ProblemKind.RECEIVER_FAILING)
    void aReceiverThatFailsIsRepairedAndTested() {
        ashlar(add());
        webhook.status = 500;
        fails("HTTP status 500", "notify test hook");
        finding("status", "notifications do not reach")
                .perform("repair it", _ -> webhook.status = 200)
                .run("notify test")
                .assertGone();
        assertHealthy();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    exactly one of | --from a@example.com
                    exactly one of | --slack http://127.0.0.1:1/ --ntfy http://127.0.0.1:1/
                    must have the form https | --webhook file:///etc/passwd
                    must have the form https | --webhook http://user:password@127.0.0.1:1/
                    needs --smtp | --mail a@example.com
                    not a mail address | --mail a@example.com,nobody --smtp 127.0.0.1:1
                    both --user and --secret-file | --mail a@example.com --smtp 127.0.0.1:1 --user a
                    never sent | --mail a@example.com --smtp 127.0.0.1:1 --smtp-tls off --user a --secret-file x
                    between 5s and 1d | --watchdog http://127.0.0.1:1/ --every 1s
                    --every needs --watchdog | --webhook http://127.0.0.1:1/ --every 1m
                    """)
    void badSettingsAreRefused(String reason, String options) {
        fails(reason, "notify add bad " + options);
    }
}
