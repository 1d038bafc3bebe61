package io.ashlar.ops.secret;

import static io.ashlar.ops.cli.CommandRunner.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.ops.authority.KeyReport;
import io.ashlar.ops.machine.setup.GroupPeers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyProgressTest {
    private static final Duration SILENCE = Duration.ofSeconds(30);
    private static final KeyReport AT_2 =
            new KeyReport(2, "", Map.of("ca", "spare"), Duration.ZERO);
    private static final GroupPeers PEERS =
            new GroupPeers(List.of("a@127.0.0.1:1", "b@127.0.0.1:2", "c@127.0.0.1:3"));

    private final Machine a = machine("a", Machine.Role.MEMBER);
    private final Machine host = machine("f", Machine.Role.HOST);
    private final MachineList list =
            new MachineList(
                    3,
                    "0".repeat(64),
                    120_000,
                    List.of(
                            a,
                            machine("b", Machine.Role.MEMBER),
                            machine("c", Machine.Role.MEMBER),
                            host));

    private static Machine machine(String name, Machine.Role role) {
        return new Machine(
                name,
                role,
                name.repeat(64),
                Optional.of(new HostPort("127.0.0.1", 9)).filter(_ -> role == Machine.Role.MEMBER),
                Optional.empty(),
                List.of());
    }

    private KeyProgress progress(List<String> silent, KeyReport... ofHost) {
        Map<String, List<KeyReport>> reports = new HashMap<>(Map.of("f", List.of(ofHost)));
        Stream.of("a", "b", "c")
                .filter(name -> !silent.contains(name))
                .forEach(name -> reports.put(name, List.of(AT_2)));
        return new KeyProgress(
                list,
                reports,
                silent.stream().collect(Collectors.toMap(name -> name, _ -> "no answer")),
                SILENCE);
    }

    private String lockout(KeyProgress progress, boolean outside, String... servers) {
        return progress.lockout(a, Set.of(servers), PEERS, outside).orElse("none");
    }

    @Test
    void refusesToLockOutTheOperatorAServerOrTheQuorum() {
        assertEquals("none", lockout(progress(List.of("c")), false, "a", "b", "removed"));
        assertContains(
                lockout(progress(List.of("a")), false), "this machine would lose its access");
        assertContains(
                lockout(progress(List.of("c")), false, "c"), "server 'c' would be locked out");
        assertContains(
                lockout(progress(List.of()), true, "old"), "server 'old' would be locked out");
        assertContains(lockout(progress(List.of("b", "c")), false), "only 1 of its 3 peers");
    }

    @Test
    void refusesToLockOutAHostOfThePreviousRelease() {
        assertContains(
                lockout(progress(List.of(), KeyReport.of(Map.of())), false),
                "host 'f'",
                "upgrade it");
    }

    @Test
    void waitsForAHostUntilNoMemberHasHeardOfItForLong() {
        KeyReport old = AT_2.aged(SILENCE.plusSeconds(1));
        assertEquals(List.of(host), progress(List.of(), KeyReport.NONE).unheard());
        assertEquals(List.of(host), progress(List.of(), old).down());
        assertFalse(progress(List.of(), old).behind(3).contains(host));
        assertTrue(progress(List.of(), old, AT_2).behind(3).contains(host));
        assertEquals(List.of(), progress(List.of(), KeyReport.NONE, AT_2.aged(SILENCE)).behind(2));
    }
}
