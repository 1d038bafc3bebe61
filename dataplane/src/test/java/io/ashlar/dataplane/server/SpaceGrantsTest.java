package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.VolumePolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that real servers follow what the leader has reserved and granted. */
@Timeout(180)
@Tag("long")
class SpaceGrantsTest {

    private static final int ENOSPC = 28;
    private static final int MIB = 1 << 20;
    private static final RewriteSource BACKUP =
            new RewriteSource(RewriteSource.Kind.RESTORE, "db@monday", "1", 0, "/store", "", false);

    @TempDir private Path directory;

    private static boolean written(NbdClient client) throws IOException {
        try {
            client.write(0, NbdClient.nonZero(4096));
            return true;
        } catch (NbdClient.Refused refused) {
            assertEquals(ENOSPC, refused.error());
            return false;
        }
    }

    /** Starts a rewrite that reserves more than any device has, and returns how to end it. */
    private static Command reserveEverything(TestCluster cluster) {
        cluster.createVolume("rewritten", MIB);
        VolumeId volume = cluster.row("rewritten").id();
        UUID id = UUID.randomUUID();
        RewriteProgress.Undo undo = RewriteProgress.Undo.NONE;
        RewriteRow row = RewriteRow.of(volume, id, BACKUP, "until-rewrite", undo, id, "a test");
        cluster.accepted(new Command.StartRewrite(row, 0, false));
        RewriteProgress progress =
                new RewriteProgress(
                        1,
                        RewriteProgress.Phase.WRITING,
                        undo,
                        List.of(1L << 40),
                        List.of(0L),
                        "",
                        Optional.empty());
        cluster.accepted(new Command.UpdateRewrite(volume, id, progress, List.of()));
        return new Command.EndRewrite(volume, id, RewriteRow.End.FINISHED);
    }

    private static boolean flattenWaits(TestCluster cluster) {
        return ((Answer.Servers) cluster.client().ask(new Query.ListServers(true)))
                .problems().stream()
                        .filter(problem -> problem.is(ProblemKind.WAITS_FOR_SPACE))
                        .anyMatch(problem -> problem.subject().equals("clone"));
    }

    @Test
    void clientsAndFlattensLeaveTheSpaceOfARewriteUntilItEnds() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("db", MIB);
            try (NbdClient client = cluster.connect("server-1", "db")) {
                assertTrue(written(client));
                cluster.snapshot("db", "monday");
                cluster.cloneSnapshot("db", "monday", "clone", new VolumePolicy(3, 2));

                Command end = reserveEverything(cluster);
                Await.until("a client's write is refused", 60, () -> !written(client));
                client.trim(0, MIB);
                cluster.accepted(new Command.FlattenVolume(cluster.row("clone").id()));
                Await.until("the flatten says why it waits", 60, () -> flattenWaits(cluster));

                cluster.accepted(end);
                Await.until("the client writes again", 60, () -> written(client));
                Await.until(
                        "the clone is flattened",
                        60,
                        () -> cluster.row("clone").origin().isEmpty());
            }
        }
    }
}
