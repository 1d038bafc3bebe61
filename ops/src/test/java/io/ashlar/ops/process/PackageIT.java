package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.common.config.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the commands of the installation page verbatim on three clean Debian machines: the first
 * block under "The steps" on each machine, and the second block on one.
 */
@Tag("long")
class PackageIT {

    private static final int MACHINES = 3;

    /** The number of machines on which the package is removed and installed again. */
    private static final int REPLACED = TestForm.choose(1, MACHINES);

    private static final int COMMANDS = 3;
    private static final int WRITES = 100;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Pattern BLOCK = Pattern.compile("(?s)```\n(.*?)```");

    @BeforeAll
    static void findWhatIsNeeded() {
        Machines.require();
        Writer.require();
    }

    @Test
    void threeMachinesBecomeAClusterByThePage() {
        Path debian = DebianPackage.current();
        try (Machines machines = Machines.start("install", MACHINES)) {
            long begin = System.nanoTime();
            install(machines, debian);
            try (Writer writer = writer(machines)) {
                long taken = Duration.ofNanos(System.nanoTime() - begin).toSeconds();
                System.out.println("from the first command to a served volume: " + taken + " s");
                bringsWhatItNeeds(machines);

                for (int machine = 1; machine <= REPLACED; machine++) {
                    removeAndInstall(machines, machine);
                    writer.awaitMore(WRITES, LIMIT);
                }
                restartsTheDaemonsAtAnUpgrade(machines);
                writer.awaitMore(WRITES, LIMIT);
                check("removed and installed again", writer);
            }
            obeysThePolicyAtAnUpgrade(machines);
            purgeKeepsKeys(machines);
        }
    }

    /** The AOT cache was created on the build machine's CPU, and Nehalem has no AVX. */
    @Test
    void startsOnAProcessorOlderThanItsBuilders() {
        Program.require("qemu-x86_64", "qemu-user");
        boolean arm = System.getProperty("os.arch").equals("aarch64");
        String printed =
                Program.run(
                        LIMIT,
                        "package/emulate",
                        "start",
                        DebianPackage.current().toString(),
                        arm ? "qemu-aarch64" : "qemu-x86_64",
                        "-cpu",
                        arm ? "cortex-a53" : "Nehalem");
        assertTrue(printed.contains("ashlar " + Version.CURRENT), printed);
    }

    /** Installing the same version again runs the package's scripts as an upgrade does. */
    private static void restartsTheDaemonsAtAnUpgrade(Machines machines) {
        String started =
                "systemctl show --value --property InvocationID ashlar-metadata ashlar-server";
        String before = machines.run(2, started);
        machines.run(2, "dpkg --install ashlar_*.deb");
        awaitRedundancy(machines, 2);
        String after = machines.run(2, started);
        assertEquals(2, after.lines().filter(id -> !before.contains(id)).count(), after);
    }

    private static void obeysThePolicyAtAnUpgrade(Machines machines) {
        String started = "systemctl show --property InvocationID,Job ashlar-metadata ashlar-server";
        String before = machines.run(1, started);
        machines.run(1, "printf '#!/bin/sh\\nexit 101\\n' >policy-rc.d");
        machines.run(1, "install policy-rc.d /usr/sbin");
        machines.run(1, "dpkg --install ashlar_*.deb && rm /usr/sbin/policy-rc.d");
        assertEquals(before, machines.run(1, started));
    }

    private static void purgeKeepsKeys(Machines machines) {
        machines.run(1, "echo secret >/etc/ashlar/master.key && apt purge -y ashlar");
        assertEquals("master.key\n", machines.run(1, "ls /etc/ashlar"));
        machines.run(1, "test -d /var/lib/ashlar/server");
    }

    private static void install(Machines machines, Path debian) {
        List<List<String>> steps = steps();
        assertEquals(2, steps.size(), steps::toString);
        assertTrue(steps.getFirst().size() <= COMMANDS, steps::toString);
        for (int machine = 1; machine <= MACHINES; machine++) {
            machines.bring(machine, debian);
            for (String command : steps.getFirst()) {
                machines.run(
                        machine,
                        command.replace("--address 10.0.0.1", "--address 10.0.0." + machine)
                                .replace("ashlar_VERSION_amd64.deb", debian.getFileName() + ""));
            }
        }
        // As the page says, these commands fail until the daemons have connected to each other.
        steps.getLast().forEach(command -> untilItSucceeds(machines, command));
    }

    /** Returns the lines of each command block. */
    private static List<List<String>> steps() {
        try {
            String page = Files.readString(Path.of("docs", "install.md"));
            String section = page.split("\n## The steps\n", 2)[1].split("\n## ", 2)[0];
            return BLOCK.matcher(section)
                    .results()
                    .map(block -> block.group(1).lines().toList())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Repeats a command on the first machine until it succeeds, and returns its output. */
    private static String untilItSucceeds(Machines machines, String command) {
        String done = "done\n";
        return Await.until(
                        command,
                        LIMIT,
                        () -> {
                            try (Program program =
                                    machines.running(1, command + " && echo " + done)) {
                                return program.end(LIMIT);
                            }
                        },
                        output -> output.endsWith(done))
                .replaceFirst(done + "$", "");
    }

    /** Checks the bundled Java runtime, its AOT cache, the licences and the systemd units. */
    private static void bringsWhatItNeeds(Machines machines) {
        machines.run(1, "! command -v java");
        machines.run(1, "ASHLAR_JAVA_OPTS=-XX:AOTMode=on ashlar --version");
        machines.run(1, "test -s /usr/lib/ashlar/runtime/legal/java.base/LICENSE");
        machines.run(1, "test -s /usr/lib/ashlar/licences/LGPL-2.1.txt");
        machines.run(1, "systemctl is-active ashlar-metadata ashlar-server");
        machines.run(1, "test \"$(stat -c %U /var/lib/ashlar/server)\" = ashlar");
        machines.run(1, "! test -e /bin/kill && systemctl reload ashlar-metadata ashlar-server");
        machines.run(1, "systemctl show --property Wants ashlar-attach@demo | grep remote-fs-pre");
        machines.run(1, "install -d -o ashlar /var/lib/ashlar/backups");
        machines.run(1, "systemctl enable --now ashlar-runner");
        machines.run(1, "ashlar backup schedule demo --every 1w --store /var/lib/ashlar/backups");
        machines.run(1, "ashlar backup run demo && ashlar backup unschedule demo");
        machines.run(1, "! systemctl is-enabled ashlar-api");
        machines.run(1, "systemctl enable --now ashlar-api && systemctl reload ashlar-api");
        machines.run(
                1,
                "exec 3<>/dev/tcp/127.0.0.1/10881"
                        + " && printf 'GET /healthz HTTP/1.1\\r\\nHost: localhost\\r\\nConnection: close\\r\\n\\r\\n' >&3"
                        + " && grep '^HTTP/1.1 200' <&3");
        machines.run(1, "systemctl disable --now ashlar-api");
    }

    /** Also enables the Prometheus exporter, which needs Java modules that nothing else uses. */
    private static void removeAndInstall(Machines machines, int machine) {
        machines.run(machine, "apt remove -y ashlar");
        machines.run(machine, "echo metrics = 127.0.0.1:9500 >>/etc/ashlar/metadata.conf");
        machines.run(machine, "! grep -sx java /proc/[0-9]*/comm | grep java");
        machines.run(machine, "! command -v ashlar && ls /var/lib/ashlar/server");
        machines.run(machine, "apt install ./ashlar_*.deb");
        machines.run(machine, "systemctl enable --now --no-block ashlar-metadata ashlar-server");
        awaitRedundancy(machines, machine);
        machines.run(
                machine,
                "exec 3<>/dev/tcp/127.0.0.1/9500 && printf 'GET /metrics HTTP/1.0\\r\\n\\r\\n' >&3"
                        + " && grep ^ashlar_metadata_ <&3");
    }

    @Test
    @Tag("full")
    void machinesAreUpgradedUnderClients() {
        Path current = DebianPackage.current();
        Path earlier = DebianPackage.earlier();
        try (Machines machines = Machines.start("upgrade", MACHINES)) {
            install(machines, earlier);
            try (Writer writer = writer(machines)) {
                String version = "dpkg-query --show --showformat '${Version}' ashlar";
                String before = machines.run(1, version);
                for (int machine = 1; machine <= MACHINES; machine++) {
                    machines.bring(machine, current);
                    machines.run(machine, "apt install ./ashlar_*.deb");
                    machines.run(
                            machine, "dpkg --compare-versions $(" + version + ") gt " + before);
                    awaitRedundancy(machines, machine);
                    writer.awaitMore(WRITES, LIMIT);
                }
                check("upgraded from " + before, writer);
            }
        }
    }

    /** Waits until this machine's daemons have restarted and the cluster is fully redundant. */
    private static void awaitRedundancy(Machines machines, int machine) {
        Await.until(
                "all jobs of systemd are done",
                LIMIT,
                () -> machines.run(machine, "systemctl list-jobs --no-legend"),
                String::isEmpty);
        machines.run(machine, "systemctl is-active ashlar-metadata ashlar-server");
        Await.until(
                "nothing is missing",
                LIMIT,
                () -> untilItSucceeds(machines, "ashlar -o json status"),
                PackageIT::isRedundant);
    }

    private static boolean isRedundant(String text) {
        JsonNode status = LocalCluster.json(text);
        boolean whole =
                status.get("volumesDegraded").asInt() == 0
                        && status.get("serversAlive").asInt() == MACHINES;
        for (JsonNode peer : status.get("metadataPeers")) {
            whole &= peer.get("caughtUp").asBoolean();
        }
        return whole;
    }

    /** Starts a writer that attaches to the first machine and fails over to the others. */
    private static Writer writer(Machines machines) {
        Writer writer =
                Writer.startWith(
                        machines.beside(),
                        Writer.paced(),
                        "nbd://10.0.0.1/demo",
                        "nbd://10.0.0.2/demo",
                        "nbd://10.0.0.3/demo");
        writer.awaitMore(WRITES, LIMIT);
        return writer;
    }

    private static void check(String what, Writer writer) {
        JsonNode summary = writer.finish();
        System.out.println(what + ": " + summary);
        assertEquals(0, summary.get("lost").size(), summary::toString);
    }
}
