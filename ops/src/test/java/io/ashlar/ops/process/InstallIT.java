package io.ashlar.ops.process;

import static io.ashlar.ops.process.InstalledCluster.HOST;
import static io.ashlar.ops.process.InstalledCluster.LIMIT;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the cluster that install/install.md creates. */
@Tag("long")
@Tag("full")
class InstallIT {

    private static final String MARKER = "a-marker-that-only-the-volume-may-hold";
    private static final String WRITE_MARKER =
            "h.pwrite(b'%s' * 32768, 0); h.flush()".formatted(MARKER);
    private static final String READ_MARKER =
            "data = b'%s' * 32768; assert h.pread(len(data), 0) == data".formatted(MARKER);
    private static final int WRITES = 100;
    private static final String COUNT_JVMS = "grep -sx java /proc/[0-9]*/comm | wc -l";
    private static final String API_HEALTH =
            "curl -fsS --noproxy '*' --cacert %s/ca.pem https://10.0.0.%d:10881/healthz";

    @TempDir private Path scratch;

    @BeforeAll
    static void findWhatIsNeeded() {
        Machines.require();
        Writer.require();
        List.of("tcpdump", "curl", "openssl").forEach(program -> Program.require(program, program));
    }

    @Test
    void theClusterIsClosedAndAMachineIsReplacedUnderLoad() {
        try (InstalledCluster cluster = new InstalledCluster("secure", 5, scratch)) {
            cluster.createCluster();
            cluster.createVolume();
            assertAll(
                    () -> assertEquals(Set.of(), listeningPorts(cluster.machines, HOST)),
                    () -> List.of(1, 2, 3).forEach(member -> refusesStrangers(cluster, member)),
                    () -> assertEquals("3\n", cluster.machines.run(1, COUNT_JVMS)),
                    () -> sendsNoPlainData(cluster),
                    () -> replacesTheFirstMachine(cluster));
        }
    }

    @Test
    void aNewClusterIsRestoredFromTheRecoveryKit() {
        try (InstalledCluster cluster = new InstalledCluster("restore", 4, scratch)) {
            Machines machines = cluster.machines;
            cluster.createCluster();
            cluster.createVolume();
            cluster.nbd(cluster.uri(2, HOST), WRITE_MARKER);
            machines.run(2, "ashlar backup run db");
            machines.runBeside("! grep -r " + MARKER + " " + scratch.resolve("s3"));
            assertAll(() -> survivesAnUpgradeAndAPurge(cluster), () -> restoresFromTheKit(cluster));
        }
    }

    @Test
    void aMachineOfTheLastReleaseKeepsItsUnitsUntilTheyAreMerged() {
        String merge = "/usr/lib/ashlar/bin/merge-daemons";
        try (Machines machines = Machines.start("merge", 1)) {
            machines.bring(1, DebianPackage.earlier());
            machines.run(
                    1, "apt install -y ./ashlar_*.deb && ashlar init --device /srv/disk1=1GiB");
            changeRelease(machines, DebianPackage.current());
            assertMatches("finalized", machines.run(1, "! " + merge));
            changeRelease(machines, DebianPackage.earlier());
            changeRelease(machines, DebianPackage.current());
            machines.run(1, "ashlar cluster finalize");

            String dropIn = "/usr/local/lib/systemd/system/ashlar-api.service.d/own.conf";
            machines.run(
                    1,
                    "install -D <(echo -e '[Service]\\nNice=1') %s && systemctl daemon-reload"
                            .formatted(dropIn));
            assertMatches("own.conf customizes", machines.run(1, "! " + merge));
            machines.run(
                    1,
                    "rm %s && systemctl daemon-reload && touch /etc/ashlar/runner.env"
                            .formatted(dropIn));
            assertMatches("runner.env exists", machines.run(1, "! " + merge));
            machines.run(1, "mv /etc/ashlar/{runner,agent}.env && %1$s && %1$s".formatted(merge));

            machines.run(1, "ashlar cluster restart --allow-no-spare");
            neverRunsBothForms(machines);
            reloadsAndChecksTheApi(machines);
            machines.run(1, "ashlar cluster shutdown");
            assertEquals(Set.of(10802), listeningPorts(machines, 1));
            machines.run(1, "ashlar cluster start");
            assertEquals("3\n", machines.run(1, COUNT_JVMS));
            machines.runBeside(API_HEALTH.formatted(machines.file(1, "/var/lib/ashlar/tls"), 1));
        }
    }

    private static void changeRelease(Machines machines, Path debian) {
        machines.bring(1, debian);
        machines.run(1, "dpkg --install ashlar_*.deb && systemctl start ashlar-agent");
        machines.run(1, "ashlar cluster restart --allow-no-spare");
        assertEquals("5\n", machines.run(1, COUNT_JVMS));
    }

    private static void neverRunsBothForms(Machines machines) {
        machines.run(1, "systemctl start ashlar-runner ashlar-api");
        assertEquals("3\n", machines.run(1, COUNT_JVMS));

        machines.run(
                1,
                "systemctl stop ashlar-agent && systemctl start ashlar-runner && systemctl start ashlar-agent");
        assertEquals("api\n", machines.run(1, "ls /run/ashlar-agent"));
        machines.run(
                1,
                "systemctl stop ashlar-runner && systemctl restart ashlar-agent && ashlar cluster start");
    }

    private static void reloadsAndChecksTheApi(Machines machines) {
        machines.run(1, "systemctl reload ashlar-agent");
        Await.until(
                "the API's certificate is reloaded",
                LIMIT,
                () -> machines.run(1, "journalctl --unit ashlar-agent --output cat"),
                log ->
                        log.lines().filter(line -> line.contains("SIGHUP: now in use")).count()
                                == 2);

        String started = "systemctl show --property InvocationID,Job ashlar-agent";
        String before = machines.run(1, started);
        machines.run(1, "echo 'colour = red' >>/etc/ashlar/api.conf");
        assertMatches("api.conf: line", machines.run(1, "! dpkg --install ashlar_*.deb"));
        assertMatches("api.conf: line", machines.run(1, "! ashlar cluster restart"));
        assertEquals(before, machines.run(1, started));
        machines.run(
                1,
                "sed -i /colour/d /etc/ashlar/api.conf && dpkg --configure ashlar && systemctl start ashlar-agent");
    }

    private void restoresFromTheKit(InstalledCluster cluster) throws IOException {
        Machines machines = cluster.machines;

        Files.move(
                machines.file(1, "/root/main-recovery-kit.txt"),
                scratch.resolve("main-recovery-kit.txt"));
        for (int member = 1; member <= 3; member++) {
            machines.run(
                    member, "apt purge -y ashlar && rm -r /etc/ashlar /var/lib/ashlar /srv/disk1");
        }
        cluster.createCluster();
        machines.bring(2, scratch.resolve("main-recovery-kit.txt"));
        ManualPage.blocks(InstalledCluster.PAGE, "Restore into a new cluster")
                .getFirst()
                .forEach(command -> machines.run(2, command));
        cluster.nbd(cluster.uri(3, 3), READ_MARKER);
    }

    private static void survivesAnUpgradeAndAPurge(InstalledCluster cluster) {
        Machines machines = cluster.machines;
        String started = "systemctl show --property InvocationID,Job ashlar-metadata ashlar-server";
        String before = machines.run(3, started);
        assertMatches("ashlar cluster restart", machines.run(3, "dpkg --install ashlar_*.deb"));
        assertEquals(before, machines.run(3, started));
        restartsAndShutsDown(cluster);

        machines.run(3, "apt purge -y ashlar && ! grep -sx java /proc/[0-9]*/comm | grep java");
        cluster.installPackage(3);
        machines.run(3, "sed -n 's/^command = //p' /etc/ashlar/setup | sh");
        cluster.nbd(cluster.uri(3, HOST), READ_MARKER);
    }

    private static void restartsAndShutsDown(InstalledCluster cluster) {
        Machines machines = cluster.machines;
        try (Writer writer = writer(cluster)) {
            Set<String> before = processes(machines, "agent,metadata,server");
            machines.run(1, "ashlar cluster restart");
            assertEquals(
                    9,
                    processes(machines, "agent,metadata,server").stream()
                            .filter(one -> !before.contains(one))
                            .count());
            writer.awaitMore(WRITES, LIMIT);
            assertMatches("--force", machines.run(2, "! ashlar cluster shutdown"));
            assertEquals(0, writer.finish().get("lost").size());
        }
        machines.run(2, "until ashlar cluster shutdown; do ((++tries < 10)) || exit; done");
        assertEquals(Set.of(), processes(machines, "metadata,server,runner,api"));
        assertEquals(Set.of(10802), listeningPorts(machines, 3));
        machines.run(3, "ashlar cluster start");
        machines.runBeside(API_HEALTH.formatted(cluster.tls(1), 1));
        cluster.assertRedundant(1);
    }

    /** Returns the machine and process id of each of these units that runs. */
    private static Set<String> processes(Machines machines, String units) {
        return Stream.of(1, 2, 3)
                .flatMap(member ->
                        machines.run(
                                        member,
                                        "systemctl show --value --property MainPID ashlar-{%s}"
                                                .formatted(units))
                                .lines()
                                .filter(pid -> !pid.matches("0?"))
                                .map(pid -> member + ":" + pid))
                .collect(Collectors.toSet());
    }

    /** Starts a client of the host that writes behind the marker. */
    private static Writer writer(InstalledCluster cluster) {
        Writer writer =
                Writer.startWith(
                        cluster.machines.beside(),
                        "--pause=0.02",
                        "--first=1024",
                        cluster.uri(2, HOST),
                        cluster.uri(3, HOST));
        writer.awaitMore(WRITES, LIMIT);
        return writer;
    }

    /** {@link NvmeWrite} checks the two NVMe ports. */
    private static void refusesStrangers(InstalledCluster cluster, int member) {
        Machines machines = cluster.machines;
        String address = "10.0.0." + member;
        assertEquals(
                Set.of(4420, 8009, 10801, 10802, 10808, 10809, 10881),
                listeningPorts(machines, member));
        assertEquals("", machines.run(member, "find /var/lib/ashlar /srv/disk1 ! -user ashlar"));
        String asHost = "-cert %1$s/cert.pem -key %1$s/key.pem".formatted(cluster.tls(HOST));
        for (int port : List.of(10801, 10808)) {
            for (String identity : List.of("", asHost)) {
                // BoringSSL reports a refusal by Java's trust manager as an internal error.
                assertMatches(
                        identity.isEmpty()
                                ? "alert certificate required"
                                : "alert (.*certificate|unknown ca|internal error)",
                        machines.runBeside(
                                "! timeout 60 openssl s_client -quiet -alpn h2 -connect %s:%d %s"
                                        .formatted(address, port, identity)));
            }
        }
        String curl =
                "curl -sS --noproxy '*' -o /dev/null -w %{http_code} --cacert "
                        + cluster.tls(HOST)
                        + "/ca.pem https://"
                        + address;
        assertEquals("403", machines.runBeside(curl + ":10802/state -d ''"));
        assertEquals("401", machines.runBeside(curl + ":10881/v1/volumes"));
        machines.runBeside("nbdinfo --size '%s'".formatted(cluster.uri(member, HOST)));
        assertMatches("TLS", machines.runBeside("! nbdinfo --size nbd://" + address + "/db"));
        machines.run(HOST, "install -D -t /root/anonymous /var/lib/ashlar/tls/ca-cert.pem");
        machines.runBeside(
                "! nbdinfo --size 'nbds://%s/db?tls-certificates=%s'"
                        .formatted(address, machines.file(HOST, "/root/anonymous")));
    }

    private static Set<Integer> listeningPorts(Machines machines, int machine) {
        return machines.run(machine, "cat /proc/net/tcp* /proc/net/udp*")
                .lines()
                .map(line -> line.strip().split(" +", -1))
                .filter(fields -> Set.of("0A", "07").contains(fields[3]))
                .map(fields -> Integer.parseInt(fields[1].replaceFirst(".*:", ""), 16))
                .collect(Collectors.toSet());
    }

    /** The control is sent last, in plain text from one member to another. */
    private void sendsNoPlainData(InstalledCluster cluster) throws IOException {
        Machines machines = cluster.machines;
        machines.run(
                1,
                "ashlar volume create db-nvme --size 64MiB && ashlar volume publish db-nvme --host nqn.2026-12.io.ashlar:machine:node4");
        Path keys = cluster.tls(HOST).resolve("nvme.key");
        Await.until("the host has its NVMe key", LIMIT, () -> Files.exists(keys));
        Path packets = scratch.resolve("packets");
        try (Program capture =
                machines.startBeside("tcpdump -n -i any -B 131072 -U -w - >" + packets)) {
            Await.until(
                    "the capture runs",
                    LIMIT,
                    capture::output,
                    text -> text.contains("listening on"));
            cluster.nbd(cluster.uri(1, HOST), WRITE_MARKER);
            cluster.nbd(cluster.uri(2, HOST), READ_MARKER);
            for (int member = 1; member <= 3; member++) {
                machines.runBeside(
                        "%s/bin/java -XX:TieredStopAtLevel=1 -cp '%s' %s 10.0.0.%d:4420 %s %s"
                                .formatted(
                                        System.getProperty("java.home"),
                                        System.getProperty("java.class.path"),
                                        NvmeWrite.class.getName(),
                                        member,
                                        keys,
                                        MARKER));
            }
            machines.run(1, "echo the-control-text >/dev/tcp/10.0.0.2/10808");
            Await.until(
                    "the control is captured",
                    LIMIT,
                    () ->
                            !machines.runBeside("grep -l the-control-text " + packets + " || true")
                                    .isEmpty());
            capture.terminate();
            assertMatches("\n0 packets dropped by kernel", capture.end(LIMIT));
        }
        assertTrue(Files.size(packets) > 4 << 20, "the capture lacks the data of the mirrors");
        assertFalse(Files.readString(packets, StandardCharsets.ISO_8859_1).contains(MARKER));
    }

    private static void replacesTheFirstMachine(InstalledCluster cluster) {
        Machines machines = cluster.machines;
        List<List<String>> page = ManualPage.blocks("operate/machines.md", "Replace a machine");
        try (Writer writer = writer(cluster)) {
            machines.kill(1);
            writer.awaitMore(WRITES, LIMIT);
            cluster.installPackage(5);
            refusesUnsafeDirectories(machines, 5);
            String token =
                    ManualPage.tokens(machines.run(2, page.getFirst().getFirst())).getFirst();
            machines.run(5, page.getLast().getFirst().replace("TOKEN", token));
            cluster.assertRedundant(5);

            // The replacement's peer is now needed for the majority.
            machines.kill(3);
            writer.awaitMore(WRITES, LIMIT);
            assertEquals(0, writer.finish().get("lost").size());
        }
        cluster.nbd(cluster.uri(5, HOST), READ_MARKER);
        machines.runBeside("! nbdinfo --size '%s'".formatted(cluster.uri(2, 1)));
    }

    private static void refusesUnsafeDirectories(Machines machines, int machine) {
        assertMatches(
                "cannot keep data in /home/disk",
                machines.run(machine, "! ashlar init --device /home/disk"));
        machines.run(
                machine,
                "mkdir /opt/empty && runuser -u ashlar -- ln -s /opt/empty /var/lib/ashlar/link");
        assertMatches(
                "could not write",
                machines.run(machine, "! ashlar init --device /var/lib/ashlar/link"));
        assertEquals("root\n", machines.run(machine, "stat -c %U /opt/empty"));
    }

    private static void assertMatches(String pattern, String text) {
        assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
    }
}
