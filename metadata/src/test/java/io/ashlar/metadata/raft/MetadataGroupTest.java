package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Version;
import io.ashlar.metadata.raft.client.TlsDiagnosis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataGroupTest {

    private static List<PeerState> peers(MetadataGroup group) {
        PeerSurvey survey = group.survey();
        survey.over().join();
        return survey.peers();
    }

    /** Repeats a survey that timed out, as it can on a busy machine. */
    private static List<PeerState.Role> roles(MetadataGroup group) {
        List<PeerState.Role> roles = new ArrayList<>();
        TestGroup.await(() -> {
            roles.clear();
            peers(group).stream().map(PeerState::role).sorted().forEach(roles::add);
            return !roles.contains(PeerState.Role.SILENT);
        });
        return roles;
    }

    private static String obstacle(PeerState.Role... roles) {
        List<PeerState> peers = new ArrayList<>();
        for (PeerState.Role role : roles) {
            peers.add(
                    new PeerState(
                            new HostPort("h", peers.size() + 1), role, 0, "says " + role.name()));
        }
        return MetadataGroup.obstacle(peers).orElse("");
    }

    @Test
    void tellsWhatEachPeerDoesFromItsFirstStartOn(@TempDir Path directory) {
        try (TestGroup group = new TestGroup(directory, config -> config)) {
            MetadataGroup asked = new MetadataGroup(group.addresses(), Optional.empty());
            group.start("m1");
            group.start("m2");
            assertEquals(
                    List.of(PeerState.Role.NEW, PeerState.Role.NEW, PeerState.Role.UNREACHABLE),
                    roles(asked));
            group.start("m3");
            group.leader();
            TestGroup.await(() -> peers(asked).stream().allMatch(PeerState::isCaughtUp));
            assertEquals(
                    List.of(
                            PeerState.Role.LEADER,
                            PeerState.Role.FOLLOWER,
                            PeerState.Role.FOLLOWER),
                    roles(asked));
            TestGroup.await(() ->
                    List.copyOf(asked.versions(group.addresses()).values())
                            .equals(Collections.nCopies(3, Version.CURRENT)));
        }
    }

    @Test
    void aFirstStartNeedsAllPeersAndALaterOneMost() {
        assertEquals(
                "the metadata group does not answer yet, because its first start needs all of its"
                        + " peers: h:1 (says NEW), h:2 (says NEW), h:3 (says UNREACHABLE)",
                obstacle(PeerState.Role.NEW, PeerState.Role.NEW, PeerState.Role.UNREACHABLE));
        String later =
                obstacle(PeerState.Role.FOLLOWER, PeerState.Role.NEW, PeerState.Role.UNREACHABLE);
        assertTrue(later.contains("needs a majority of its peers"), later);
    }

    @Test
    void aBusyPeerIsNoObstacle() {
        assertEquals(
                "",
                obstacle(PeerState.Role.FOLLOWER, PeerState.Role.BUSY, PeerState.Role.UNREACHABLE));
    }

    @Test
    void namesTheCertificateBeforeAllElse() {
        assertEquals(
                "says REFUSING: the metadata group does not answer",
                obstacle(PeerState.Role.REFUSING, PeerState.Role.REFUSING));
        Exception alert =
                new IOException(
                        "UNAVAILABLE: ssl exception",
                        new IOException("OPENSSL_internal:SSLV3_ALERT_CERTIFICATE_EXPIRED"));
        assertEquals(
                Optional.of(
                        "the other side refuses the certificate of this one, which has expired"),
                TlsDiagnosis.of(alert));
        assertEquals(Optional.empty(), TlsDiagnosis.of(new IOException("Connection refused")));
    }
}
