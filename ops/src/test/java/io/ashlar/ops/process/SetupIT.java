package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.health.notify.Webhook;
import io.ashlar.ops.testing.ZipContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests {@code init} and {@code join}. */
@Tag("long")
@Tag("full")
class SetupIT extends LocalMachines {

    /** The files that mark the steps of a setup, in their order. */
    private static final List<String> STEPS =
            List.of(
                    "setup",
                    "tls/key.pem",
                    "tls/cert.pem",
                    "agent.pid",
                    "metadata.pid",
                    "server.pid",
                    "server.ready");

    @Test
    void oneMachineRunsWithoutSystemdByThePage() {
        List<String> page =
                ManualPage.blocks("install/install.md", "Install without the package").getFirst();
        String init = page.getFirst().replace("127.0.0.1", address);
        assertEquals(2, ManualPage.tokens(shell(init)).size());
        assertContains(shell(page.get(1)), "not yet redundant");
        assertContains(on(1, "settings"), "1d");
        on(1, "settings --undelete-period 3d");

        shell(
                "bin/ashlar join --dir node9 --name app "
                        + ManualPage.tokens(on(1, "machine token --host --volumes db")).getFirst());
        assertEquals("node9/agent.pid\n", shell("ls node9/*.pid"));

        shell(
                page.getLast()
                        + "; for pid in $(cat node1/*.pid); do tail --pid=$pid -f /dev/null; done");
        shell(init);
        assertContains(on(1, "settings"), "3d");
    }

    @Test
    void theAgentRunsTheRunnerAndTheApiAndAStuckBackupBlocksNeither() {
        String init = setup(1, "init --name node1");
        shell(init);
        assertEquals("agent.pid\nmetadata.pid\nserver.pid\n", shell("cd node1; ls *.pid"));

        // Each serves its own metrics, and the certificate that both use.
        shell(
                "echo metrics = %1$s:20018 >>node1/runner.conf; echo metrics = %1$s:20019 >>node1/api.conf"
                        .formatted(address));
        shell("pid=$(cat node1/agent.pid); kill $pid; tail --pid=$pid -f /dev/null");
        shell(init);
        for (Map.Entry<Integer, String> daemon : Map.of(20018, "runner", 20019, "api").entrySet()) {
            String scrape =
                    "curl -sS --noproxy '*' http://%s:%d/metrics | grep -oE '^ashlar_(api|certificate|runner)' | sort -u"
                            .formatted(address, daemon.getKey());
            Set<String> expected = Set.of("ashlar_certificate", "ashlar_" + daemon.getValue());
            Await.until(
                    scrape,
                    LIMIT,
                    () -> shell(scrape),
                    names -> Set.copyOf(names.lines().toList()).equals(expected));
        }

        // No interrupt ends the opening of a pipe that has no writer.
        on(1, "volume create db --size 16MiB --mirrors 1");
        shell("umask 077; mkdir store; openssl rand -base64 32 >key");
        on(1, "backup schedule db --every 1w --store $PWD/store --key $PWD/key");
        on(1, "backup run db");
        shell("rm key; mkfifo -m 600 key");
        on(1, "backup run db --no-wait");
        String stuck =
                "grep -lsE 'fifo_open|wait_for_partner' /proc/$(cat node1/agent.pid)/task/*/wchan || true";
        Await.until("the backup hangs", LIMIT, () -> !shell(stuck).isEmpty());

        on(1, "token create reader --role admin >token");
        assertContains(
                shell(
                        "curl -fsS --noproxy '*' --max-time 20 --cacert node1/tls/ca.pem -H \"Authorization: Bearer $(cat token)\""
                                + " $(sed -n 's|^listen = |https://|p' node1/api.conf)/v1/volumes"),
                "\"db\"");
        shell(
                "bin/ashlar join --dir node9 --name app "
                        + ManualPage.tokens(on(1, "machine token --host --volumes db")).getFirst());
        assertFalse(shell(stuck).isEmpty());
    }

    @Test
    void aSupportBundleHasNoSecretAndNoVolumeData() throws IOException {
        String marker = "only-the-volume-may-hold-this";
        shell(setup(1, "init --name node1") + " | grep -o 'ashlar1-[^ ]*' >secrets");
        shell("umask 077; mkdir store; echo \"2027 $(openssl rand -hex 32)\" >node1/master.keys");
        shell("echo AWS_SECRET_ACCESS_KEY=$(openssl rand -hex 20) >node1/runner.env");
        shell(
                "echo master-key = $PWD/node1/master.keys >>node1/server.conf; pid=$(cat node1/server.pid);"
                        + " kill $pid; tail --pid=$pid -f /dev/null");
        shell(setup(1, "init --name node1") + " | grep -o 'ashlar1-[^ ]*' >>secrets");
        on(1, "volume create secret --size 16MiB --mirrors 1 --master-key node1/master.keys");
        on(1, "volume create db --size 16MiB --mirrors 1");
        shell(
                "yes %s | head -c 1M | nbdcopy --flush - 'nbds://%s:20013/db?tls-certificates=node1/tls'"
                        .formatted(marker, address));
        on(1, "store add main store --save-kit node1/kit");
        on(1, "backup create db --store main");
        on(1, "token create site --role admin >token");
        on(1, "remote add other --url https://127.0.0.1:1 --token-file token");
        on(1, "host-key create nqn.2014-08.org.example:host >>secrets");
        shell(
                "openssl rand -hex 16 >hook-path; openssl rand -hex 16 >hook-token; cat hook-* >>secrets");
        try (Webhook webhook = new Webhook()) {
            on(
                    1,
                    "notify add chat --webhook %s/$(cat hook-path) --secret-file hook-token"
                            .formatted(webhook.url()));
        }
        shell("! " + command(1, "notify test chat")); // its failure is logged
        String sources =
                shell(
                        "cat secrets token node1/{master.keys,runner.env} node1/tls/*.key"
                                + " $(grep -l PRIVATE node1/tls/*.pem); grep '^key' node1/kit");
        List<String> secrets =
                Pattern.compile("[\\w+/]{24}")
                        .matcher(sources)
                        .results()
                        .map(MatchResult::group)
                        .toList();
        assertTrue(secrets.size() > 30, secrets::toString);

        String procedure =
                ManualPage.blocks("operate/operate.md", "Collect a support bundle")
                        .getFirst()
                        .getFirst()
                        .replaceFirst("ashlar ", "");
        assertFalse(on(1, procedure).contains("cluster/"));
        Map<String, String> whole = ZipContent.of(scratch.resolve("bundle.zip"));
        assertContains(whole.getOrDefault("cluster/store-list.json", ""), "main");
        assertContains(whole.getOrDefault("cluster/notify-list.json", ""), "cannot connect");
        shell("kill -STOP $(cat node1/metadata.pid)");
        assertContains(on(1, "support-bundle frozen.zip"), "lacks cluster/status.json");
        Map<String, String> frozen = ZipContent.of(scratch.resolve("frozen.zip"));
        assertContains(frozen.getOrDefault("machine/server.log", ""), "INFO");

        for (String text : List.of(whole.toString(), frozen.toString())) {
            assertEquals(List.of(), secrets.stream().filter(text::contains).toList());
            assertFalse(text.contains(marker));
        }
    }

    @Test
    void interruptedCommandsAreRepeatedAndTheClusterOutlivesItsFirstMachine() {
        List<String> tokens =
                ManualPage.tokens(interruptEachStep(1, setup(1, "init --name node1")));
        interruptEachStep(2, setup(2, "join --name node2 " + tokens.getFirst()));
        assertContains(on(2, "status"), "1 of 3 peers: join one more machine");
        assertContains(
                shell("! " + setup(3, "join --name node3 " + tokens.getFirst())), "already used");
        shell("echo " + tokens.getLast() + " | " + setup(3, "join --name node3 --token-file -"));
        assertPeers(3, "node1", "node2", "node3");
        shell("! grep -rF " + tokens.getFirst() + " node?/*.log node?/setup");

        // The second machine's daemons have started when the first peer was the only one.
        kill("node1");
        Await.until(
                "the first server expires",
                LIMIT,
                () -> on(2, "status"),
                status -> status.contains("3, alive 2"));
        on(2, "volume create db --size 16MiB --mirrors 2");
        write(2, "db");

        shell(setup(4, "join --name node4 " + token(2)));
        on(2, "machine remove node1");
        Await.until(
                "the standby joins",
                LIMIT,
                () -> on(2, "status"),
                status -> status.contains("node4@"));
        assertPeers(4, "node2", "node3", "node4");

        assertContains(shell("! " + command(3, "machine remove node2")), "is alive");
        ManualPage.blocks("operate/machines.md", "Remove a machine")
                .getFirst()
                .forEach(line -> on(3, line.replaceFirst("ashlar ", "")));
        String status = on(3, "status");
        assertContains(status, "2 of 3 peers");
        assertContains(status, "2, alive 2");
        verify(3, "db");
    }

    @Test
    void aReplacementKeepsTheLastCopyOfAVolume() {
        List<String> tokens = ManualPage.tokens(shell(setup(1, "init --name node1")));
        on(1, "volume create single --size 16MiB --mirrors 1");
        on(1, "settings --balancer off");
        write(1, "single");
        try (Program second = start(setup(2, "join --name node2 " + tokens.getFirst()))) {
            shell(setup(3, "join --name node3 " + tokens.getLast()));
            second.succeed(LIMIT);
        }
        String replace = setup(4, "join --replace node1 " + token(2));
        assertContains(shell("! " + replace), "'node1' is alive");

        kill("node1");
        Await.until(
                "the first server expires",
                LIMIT,
                () -> on(2, "status"),
                status -> status.contains("3, alive 2"));
        assertContains(shell("! " + replace), "last current copy of the volumes single");
        assertContains(shell("! " + command(2, "machine remove node1")), "last current copy");

        interruptEachStep(
                4,
                replace.replace("disk4", "disk1")
                        .replace("--first-port 20040", "--first-port 20010"));
        assertPeers(4, "node1", "node2", "node3");
        verify(4, "single");
    }

    @Test
    void aMachineThatJoinsBesideALostOneIsLedToTakeItsPlace() {
        List<String> tokens = ManualPage.tokens(shell(setup(1, "init --name node1")));
        shell(setup(2, "join --name node2 " + tokens.getFirst()));
        shell(setup(3, "join --name node3 " + tokens.getLast()));
        kill("node1");

        String join = setup(4, "join --name node4 " + token(2));
        assertContains(shell(join.replaceFirst(" --device .*", "")), "data is in " + scratch);
        assertContains(
                shell("! " + join), "--dir " + scratch.resolve("node4") + "; to add a device");
        assertContains(
                shell(join.replaceFirst(" --device .*", "")),
                "is not redundant\nnext: ashlar explain");
        assertContains(on(2, "explain || true"), "'ashlar machine remove NAME'");
        on(2, "machine remove node1");
        Await.until(
                "the fourth peer is a member",
                LIMIT,
                () -> on(2, "status || true").contains("node4@"));
    }

    @Test
    void aReplacedMachineRaisesNoAlarmAboutTheQuorumEvenIfItReturns() throws IOException {
        String quick =
                "export ASHLAR_JAVA_OPTS=\"$ASHLAR_JAVA_OPTS -Dashlar.timeout.notification=5s\"; ";
        List<String> tokens = ManualPage.tokens(shell(quick + setup(1, "init --name node1")));
        shell(quick + setup(2, "join --name node2 " + tokens.getFirst()));
        shell(quick + setup(3, "join --name node3 " + tokens.getLast()));
        try (Webhook webhook = new Webhook()) {
            on(1, "notify add admins --webhook " + webhook.url());
            kill("node3");
            Await.until(
                    "the failure is announced",
                    LIMIT,
                    () -> webhook.bodies.toString().contains("server-down"));
            shell(quick + setup(4, "join --replace node3 " + token(1)));
            Await.until(
                    "its end is announced",
                    LIMIT,
                    () -> webhook.bodies.getLast().contains("resolved"));

            long returned = System.nanoTime();
            try (Program old =
                    start(quick + "exec bin/ashlar metadata --config node3/metadata.conf")) {
                Await.until(
                        "the old peer has had time for an alarm",
                        LIMIT,
                        () ->
                                old.running()
                                        && System.nanoTime() - returned
                                                > Duration.ofSeconds(25).toNanos());
            }
            assertFalse(webhook.bodies.toString().contains("no-quorum"), webhook.bodies::toString);

            kill("node[24]");
            Await.until(
                    "a real loss is announced",
                    LIMIT,
                    () -> webhook.bodies.getLast().contains("no-quorum"));
        }
    }

    /** Kills the command as soon as each step has begun, and then lets it finish. */
    private String interruptEachStep(int machine, String command) {
        for (String step : STEPS) {
            try (Program attempt = start("exec " + command)) {
                Path mark = scratch.resolve("node" + machine).resolve(step);
                Await.until(step, LIMIT, () -> Files.exists(mark) || !attempt.running());
                attempt.kill();
                assertTrue(Files.exists(mark), attempt.end(LIMIT));
            }
        }
        return shell(command);
    }

    private void assertPeers(int machine, String... names) {
        JsonNode status = LocalCluster.json(on(machine, "-o json status"));
        List<String> peers = new ArrayList<>();
        status.get("peers").forEach(peer -> peers.add(peer.asString().replaceFirst("@.*", "")));
        assertEquals(List.of(names), peers.stream().sorted().toList());
        assertEquals(names.length, status.get("servers").asInt());
        assertFalse(status.toString().contains("not-redundant"), status::toString);
    }

    private void write(int machine, String volume) {
        shell(
                "head -c 1M /dev/urandom >data && nbdcopy --flush data 'nbds://%s:%d/%s?tls-certificates=node%d/tls'"
                        .formatted(address, 20003 + 10 * machine, volume, machine));
    }

    private void verify(int machine, String volume) {
        on(machine, "volume export " + volume + " copy.raw && cmp -n 1M data copy.raw");
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    private String token(int machine) {
        return ManualPage.tokens(on(machine, "machine token")).getFirst();
    }
}
