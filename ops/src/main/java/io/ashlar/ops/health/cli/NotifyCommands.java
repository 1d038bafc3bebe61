package io.ashlar.ops.health.cli;

import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.health.Receivers;
import io.ashlar.ops.health.ReceiversReport;
import io.ashlar.ops.report.DoneReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ashlar notify}: the receivers of notifications. */
@Command(
        name = "notify",
        addMethodSubcommands = false,
        description =
                "Manages the mail addresses and webhooks that are told when a problem begins or ends.")
public record NotifyCommands(Session session) {

    @Command(
            name = "add",
            description = {
                "Adds a receiver, if a test message from the metadata leader reaches it.",
                "Give one of --mail, --webhook, --slack, --ntfy and --watchdog."
            })
    void add(@Parameters(paramLabel = "NAME") String name, @Mixin ReceiverOptions options) {
        new Receivers(session).add(name, options.settings());
        session.print(new DoneReport("added", name));
    }

    @Command(name = "list", description = "Lists the receivers, and whether messages reach them.")
    void list() {
        session.print(ReceiversReport.of(new Receivers(session).list()));
    }

    @Command(name = "test", description = "Sends a test message to a receiver.")
    void test(@Parameters(paramLabel = "NAME") String name) {
        new Receivers(session).test(name);
        session.print(new DoneReport("notified", name));
    }

    @Command(name = "remove", description = "Removes a receiver.")
    void remove(@Parameters(paramLabel = "NAME") String name) {
        new Receivers(session).remove(name);
        session.print(new DoneReport("removed", name));
    }
}
