package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Version;
import io.ashlar.ops.testing.ZipContent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Runs the commands of "Configure a cluster by hand" in install/install.md verbatim on three clean
 * Debian machines: the first block under "The steps" on each machine, and the second block on one.
 */
@Tag("long")
class PackageIT {

    private static final int MACHINES = 3;

    private static final int COMMANDS = 3;
    private static final int WRITES = 100;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @BeforeAll
    static void findWhatIsNeeded() {
        Machines.require();
        Writer.require();
    }

    @Test
    void oneMachineIsInstalledAndBootsWithoutTheOthers() throws IOException {
        try (Machines machines = Machines.start("install-one", 1)) {
            install(machines, 1, DebianPackage.current());
            bootsBeforeTheCluster(machines);
            bringsWhatItNeeds(machines);
            runsInItsSlice(machines);
            bundlesTheJournalWithoutAQuorum(machines);
        }
    }

    @Test
    @Tag("full")
    void threeMachinesBecomeAClusterByThePage() {
        Path debian = DebianPackage.current();
        try (Machines machines = Machines.start("install", MACHINES)) {
            long begin = System.nanoTime();
            install(machines, debian);
            try (Writer writer = writer(machines)) {
                long taken = Duration.ofNanos(System.nanoTime() - begin).toSeconds();
                System.out.println("from the first command to a served volume: " + taken + " s");
                runsItsUnits(machines);

                staysInstalledUnderAnAttachedDisk(machines);
                for (int machine = 1; machine <= MACHINES; machine++) {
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

    /**
     * Repeats the end of a boot, with all units and the manual's mount. It leaves out the commands
     * that need the kernel's driver.
     */
    private static void bootsBeforeTheCluster(Machines machines) {
        ManualPage.blocks("use/clients.md", "Mount a volume at boot").getFirst().stream()
                .filter(command -> command.startsWith("echo "))
                .forEach(command -> machines.run(1, command));
        // In a container, systemd ignores the lines of /etc/fstab that name a device.
        machines.run(1, "sed -i 's|^/dev/nbd0 /srv/db ext4|none /srv/db tmpfs|' /etc/fstab");
        machines.run(1, "systemctl enable ashlar-attach@db ashlar-runner ashlar-api");
        String boot = " multi-user.target remote-fs.target systemd-user-sessions.service";
        machines.run(1, "systemctl stop" + boot + " && test -e /run/nologin");
        machines.run(1, "timeout 60 systemctl start" + boot + " && ! test -e /run/nologin");
        String jobs = machines.run(1, "systemctl list-jobs --no-legend");
        assertTrue(
                jobs.contains("ashlar-attach@db.service") && jobs.contains("srv-db.mount"), jobs);
        machines.run(1, "systemctl stop srv-db.mount && sed -i /ashlar/d /etc/fstab");
        machines.run(1, "systemctl disable --now ashlar-attach@db ashlar-runner ashlar-api");
    }

    /**
     * A container has no NBD driver. So {@code true} replaces the attach command, and a file in
     * {@code /sys/block} describes a device, which then cannot be detached.
     */
    private static void staysInstalledUnderAnAttachedDisk(Machines machines) {
        machines.run(
                1,
                """
                set -e
                touch /etc/ashlar/attach-db.conf
                mount -t tmpfs tmpfs /sys/block
                mkdir /sys/block/nbd4242 /run/systemd/system/ashlar-attach@db.service.d
                echo ashlar:db:7 >/sys/block/nbd4242/backend
                printf '%s\\n' [Service] ExecStartPre= ExecStart= ExecStart=true \\
                  >/run/systemd/system/ashlar-attach@db.service.d/test.conf
                systemctl daemon-reload
                systemctl start ashlar-attach@db
                systemctl restart ashlar-attach@db
                """);
        String failedStops =
                "journalctl --sync; journalctl -u ashlar-attach@db | grep -c 'Control process exited' || true";
        machines.run(1, "mkdir -p /sys/block/nbd4242/holders/dm-0");
        assertTrue(machines.run(1, "! apt remove -y ashlar 2>&1").contains("/dev/nbd4242"));
        assertEquals("0\n", machines.run(1, failedStops));
        machines.run(1, "rmdir /sys/block/nbd4242/holders/dm-0");

        String refusal = machines.run(1, "! apt remove -y ashlar 2>&1");
        assertTrue(refusal.contains("a volume is attached as /dev/nbd4242"), refusal);
        assertEquals("1\n", machines.run(1, failedStops));
        machines.run(1, "systemctl is-active ashlar-server");
        untilItSucceeds(machines, "systemctl is-active ashlar-attach@db");
        machines.run(1, "echo ashlar:db2:8 >/sys/block/nbd4242/backend");
    }

    @Test
    @Tag("full")
    void detachesAVolumeOnlyAtAStopAndWhenItIsUnused(@TempDir Path scratch) {
        Program.run(
                LIMIT, "unshare", "--mount", "src/test/sh/detaches-a-volume", scratch.toString());
    }

    @Test
    @Tag("full")
    void passesLintian() {
        Program.require("lintian", "lintian");
        Program.run(
                Duration.ofMinutes(10),
                "sh",
                "-c",
                "lintian --fail-on=error,warning $0 target/ashlar-nvme_*.deb target/ashlar-proxmox_*.deb target/ashlar-cinder_*.deb target/ashlar-libvirt_*.deb",
                DebianPackage.current().toString(),
                DebianPackage.ofNvmeHosts().toString());
    }

    /** The installed files stay unchanged, even if the JVM needs another start-up cache. */
    @Test
    @Tag("full")
    void trainsOutsideThePackagesFiles() {
        try (Machines machines = Machines.start("train", 1)) {
            machines.bring(1, DebianPackage.current());
            machines.run(1, "dpkg --unpack ashlar_*.deb && touch /usr/lib/ashlar/lib/*.jar");
            machines.run(1, "dpkg --configure ashlar && test -s /var/cache/ashlar/ashlar.aot");
            machines.run(1, "ASHLAR_JAVA_OPTS=-XX:AOTMode=on ashlar --version");
            assertEquals("", machines.run(1, "dpkg --verify ashlar"));
            machines.run(1, "apt remove -y ashlar && ! test -e /var/cache/ashlar");
        }
    }

    /** The AOT cache was created on the build machine's CPU, and Nehalem has no AVX. */
    @Test
    @Tag("full")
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
        machines.run(2, "touch /run/ashlar-reinstalled"); // as after an aborted reinstallation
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
        machines.run(1, "dpkg-statoverride --add ashlar root 700 /var/lib/ashlar");
        machines.run(1, "dpkg --install ashlar_*.deb && rm /usr/sbin/policy-rc.d");
        assertEquals("ashlar root 700\n", machines.run(1, "stat -c '%U %G %a' /var/lib/ashlar"));
        assertEquals(before, machines.run(1, started));
    }

    private static void purgeKeepsKeys(Machines machines) {
        machines.run(1, "echo secret >/etc/ashlar/master.key && apt purge -y ashlar");
        assertEquals("master.key\n", machines.run(1, "ls /etc/ashlar"));
        machines.run(1, "test -d /var/lib/ashlar/server");
        assertEquals("", machines.run(1, "find /etc/systemd /var/cache -name 'ashlar*'"));
    }

    private static void install(Machines machines, Path debian) {
        for (int machine = 1; machine <= MACHINES; machine++) {
            install(machines, machine, debian);
        }
        // As the page says, these commands fail until the daemons have connected to each other.
        steps().getLast().forEach(command -> untilItSucceeds(machines, command));
    }

    private static void install(Machines machines, int machine, Path debian) {
        machines.bring(machine, debian);
        for (String command : steps().getFirst()) {
            machines.run(
                    machine,
                    command.replace("--address 10.0.0.1", "--address 10.0.0." + machine)
                            .replace("ashlar_VERSION_amd64.deb", debian.getFileName() + ""));
        }
    }

    private static List<List<String>> steps() {
        List<List<String>> steps =
                ManualPage.blocks("install/install.md", "Configure a cluster by hand");
        assertEquals(2, steps.size(), steps::toString);
        assertTrue(steps.getFirst().size() <= COMMANDS, steps::toString);
        return steps;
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

    /** Checks the bundled Java runtime, its AOT cache, the licences and the manual page. */
    private static void runsInItsSlice(Machines machines) {
        String show = "systemctl show --value --property ";
        assertEquals("500\n500\n", machines.run(1, show + "CPUWeight,IOWeight ashlar.slice"));
        assertEquals(
                "/ashlar.slice/ashlar-metadata.service\n",
                machines.run(1, show + "ControlGroup ashlar-metadata"));
    }

    private static void bundlesTheJournalWithoutAQuorum(Machines machines) throws IOException {
        machines.run(1, "journalctl --sync && ashlar support-bundle /root/bundle.zip");
        Map<String, String> files = ZipContent.of(machines.file(1, "/root/bundle.zip"));
        String journal = files.getOrDefault("machine/journal.log", "");
        assertTrue(journal.contains("Starting ashlar-metadata.service"), files::toString);
        assertTrue(files.containsKey("machine/server.conf"), files::toString);
    }

    private static void bringsWhatItNeeds(Machines machines) {
        machines.run(1, "! command -v java");
        machines.run(1, "dpkg-deb --info ashlar_*.deb md5sums | (cd / && md5sum --quiet --check)");
        machines.run(1, "ASHLAR_JAVA_OPTS=-XX:AOTMode=on ashlar --version");
        machines.run(1, "test -s /usr/lib/ashlar/runtime/legal/java.base/LICENSE");
        machines.run(1, "test -s /usr/lib/ashlar/licences/LGPL-2.1.txt");
        machines.run(1, "zgrep -F 'ashlar volume create NAME' /usr/share/man/man1/ashlar.1.gz");
    }

    private static void runsItsUnits(Machines machines) {
        machines.run(1, "systemctl is-active ashlar-metadata ashlar-server");
        machines.run(1, "test \"$(stat -c %U /var/lib/ashlar/server)\" = ashlar");
        machines.run(1, "! test -e /bin/kill && systemctl reload ashlar-metadata ashlar-server");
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
        machines.run(
                machine,
                ManualPage.blocks("install/install.md", "Files and units").getFirst().getFirst());
        machines.run(machine, "apt remove -y ashlar && ! test -e /usr/lib/ashlar");
        machines.run(machine, "echo metrics = 127.0.0.1:9500 >>/etc/ashlar/metadata.conf");
        machines.run(machine, "! grep -sx java /proc/[0-9]*/comm | grep java");
        machines.run(machine, "! command -v ashlar && ls /var/lib/ashlar/server");
        machines.run(machine, "apt install ./ashlar_*.deb");
        awaitRedundancy(machines, machine);
        assertEquals("2755\n", machines.run(machine, "stat -c %a /etc/ashlar"));
        machines.run(
                machine, "! systemctl is-enabled ashlar-api && ! systemctl is-active ashlar-api");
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
                    upgradeWithConsent(machines, machine);
                    machines.run(
                            machine, "dpkg --compare-versions $(" + version + ") gt " + before);
                    awaitRedundancy(machines, machine);
                    writer.awaitMore(WRITES, LIMIT);
                }
                check("upgraded from " + before, writer);
            }
        }
    }

    /** The earlier release did not record the consent of {@code config init} in the files. */
    private static void upgradeWithConsent(Machines machines, int machine) {
        String started = "systemctl show --property InvocationID,Job ashlar-metadata ashlar-server";
        String before = machines.run(machine, started);
        String refusal = machines.run(machine, "! apt install ./ashlar_*.deb 2>&1");
        assertTrue(refusal.contains("/etc/ashlar/server.conf: line "), refusal);
        assertEquals(before, machines.run(machine, started));
        machines.run(
                machine,
                "echo 'trusted-network = true' | tee -a /etc/ashlar/server.conf /etc/ashlar/metadata.conf");
        machines.run(machine, "dpkg --configure ashlar");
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
