package io.ashlar.ops.host.cli;

import io.ashlar.common.config.ShellWord;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Audit;
import io.ashlar.ops.host.HostKeyFile;
import io.ashlar.ops.host.HostKeysReport;
import io.ashlar.ops.host.NvmeHostKeys;
import io.ashlar.ops.report.DoneReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar host-key}: the keys with which NVMe hosts authenticate. */
@Command(
        name = "host-key",
        addMethodSubcommands = false,
        description = "Creates, rotates and removes the keys of NVMe hosts.")
public record HostKeyCommands(Session session) {

    @Command(
            name = "create",
            description = "Gives a host a key, unless it has one, and prints the host's key file.")
    void create(
            @Parameters(paramLabel = "NQN") String host,
            @Option(
                            names = "--prefix",
                            defaultValue = "",
                            paramLabel = "TEXT",
                            description =
                                    "Restricts the host to volumes whose names start with this text, and lets the API tokens for them manage its key.")
                    String prefix) {
        printFile(keys().create(host, prefix));
    }

    @Command(name = "show", description = "Prints a host's key file, with its newest key.")
    void show(@Parameters(paramLabel = "NQN") String host) {
        var key = keys().get(host);
        new Audit("host-key.show", host, "").record(session);
        printFile(key);
    }

    @Command(
            name = "rotate",
            description =
                    "Gives a host a new key, and prints its key file. The old key works until 'confirm'.")
    void rotate(@Parameters(paramLabel = "NQN") String host) {
        if (keys().get(host).previous().isPresent()) {
            session.remark(
                    "No new key was created, because the last rotation is not confirmed yet.");
        }
        printFile(keys().rotate(host));
    }

    @Command(name = "confirm", description = "Makes a host's newest key its only way to connect.")
    void confirm(
            @Parameters(paramLabel = "NQN") String host,
            @Option(
                            names = "--force",
                            description =
                                    "Confirms although the host is not known to use the key on all paths.")
                    boolean force) {
        keys().confirm(keys().get(host), force);
        session.print(new DoneReport("confirmed", host));
    }

    @Command(name = "remove", description = "Removes a host's keys, and closes their connections.")
    void remove(
            @Parameters(paramLabel = "NQN") String host,
            @Option(
                            names = "--force",
                            description =
                                    "Removes them although volumes are published to the host.")
                    boolean force) {
        keys().remove(host, force);
        session.print(new DoneReport("removed", host));
    }

    @Command(name = "list", description = "Lists the hosts that have keys.")
    void list() {
        session.print(HostKeysReport.of(keys().list()));
    }

    private void printFile(HostKeyRow row) {
        HostKeyFile file = keys().file(row);
        if (!row.confirmed()) {
            session.remark(
                    "The servers do not require this key yet. When the host has it, run: ashlar host-key confirm "
                            + ShellWord.of(row.host()));
        }
        session.print(file);
    }

    private NvmeHostKeys keys() {
        return new NvmeHostKeys(session);
    }
}
