package io.ashlar.dataplane.lease;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MisplacedLeaseTest {
    private static final ServerId TARGET = new ServerId("target");
    private static final ServerId MIRROR = new ServerId("mirror");
    private static final HostPort ADDRESS = new HostPort("127.0.0.1", 1);
    private static final ServerRow ROW =
            new ServerRow(
                    TARGET,
                    new UUID(5, 6),
                    "z",
                    ADDRESS,
                    ADDRESS,
                    ServerState.ALIVE,
                    8,
                    false,
                    Optional.empty(),
                    Optional.empty());
    private static final ServerReport ABLE = ServerReport.NONE.withLevel(ServerReport.LEVEL);
    private Optional<WrappedKey> key = Optional.empty();
    private List<Problem> problems = List.of();

    private boolean canMove(ServerRow row, ServerReport report) {
        VolumeRow volume =
                new VolumeRow(
                        new VolumeId(1),
                        "v",
                        1 << 20,
                        1 << 20,
                        List.of(new ExtentId(1)),
                        new VolumePolicy(1, 1).withKey(key),
                        new Lease(1, Optional.empty()));
        return new MisplacedLease(volume, 1, TARGET, Set.of(MIRROR))
                .canMove(
                        new Answer.Servers(
                                List.of(row),
                                List.of(),
                                List.of(),
                                Map.of(TARGET, report),
                                problems));
    }

    private static ServerReport missing(ServerId server) {
        return new ServerReport(
                        "",
                        List.of(
                                new ServerReport.Unreached(
                                        server, 1, Duration.ofSeconds(5), "refused")),
                        List.of())
                .withLevel(ServerReport.LEVEL);
    }

    @Test
    void doesNotFollowClientsToAnImpairedServer() {
        problems = List.of(ProblemKind.FAULTY_LINK.of(MIRROR.name(), "it loses packets"));
        assertTrue(canMove(ROW, ABLE));
        problems = List.of(ProblemKind.CPU_STARVED.of(TARGET.name(), "it is starved"));
        assertFalse(canMove(ROW, ABLE));
    }

    @Test
    void needsAServerInService() {
        assertTrue(canMove(ROW, ABLE));
        assertFalse(canMove(ROW.withDraining(true), ABLE));
        assertFalse(canMove(ROW.withState(ServerState.EXPIRED), ABLE));
    }

    @Test
    void needsAServerThatReachesTheMirrors() {
        assertFalse(canMove(ROW, missing(MIRROR)));
        assertTrue(canMove(ROW, missing(new ServerId("unrelated"))));
    }

    @Test
    void needsTheMasterKey(@TempDir Path directory) {
        MasterKeys keys = TestValues.masterKeys(directory.resolve("keys"), "01".repeat(32));
        key = Optional.of(keys.wrap(VolumeKey.random()));
        assertFalse(canMove(ROW, ABLE));
        assertTrue(canMove(ROW, ABLE.withMasterKeys(keys.ids())));
    }
}
