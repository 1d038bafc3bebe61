package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.UnreadableRange;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Corrupts a block on the disk of the only mirror of a volume. */
@Timeout(180)
@Tag("long")
final class UnreadableBlockTest {

    private static final int MIB = 1 << 20;
    private static final int BAD = MIB + 5 * Blocks.SIZE;

    @Test
    void theStatusNamesTheBlockUntilItIsOverwritten(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            VolumeView view = cluster.createVolume("db", 2 * MIB, MIB, new VolumePolicy(1, 1));
            MirrorId mirror = view.extents().getLast().mirrors().getFirst();
            String source = Objects.requireNonNull(view.locations().get(mirror)).server().name();
            String target = source.equals("server-1") ? "server-2" : "server-1";
            byte[] block = TestValues.random(1, Blocks.SIZE);
            try (NbdClient client = cluster.connect(source, "db")) {
                client.write(BAD, block);
                client.flush();
                ServerFiles.corrupt(cluster.device(source).resolve("log"), block, 0);

                Command move =
                        new Command.MoveMirrors(
                                List.of(mirror),
                                List.of(cluster.deviceRow(target).id()),
                                MirrorMove.Reason.OPERATOR);
                Await.until(
                        "the move starts",
                        60,
                        () -> cluster.client().submit(move) instanceof Answer.Done);
                Problem expected =
                        new UnreadableRange(view.volume().id(), BAD, Blocks.SIZE, false)
                                .problem("db", false);
                Await.until(
                        "the block is reported",
                        60,
                        () -> problems(cluster).filter(all -> all.contains(expected)).isPresent());

                client.write(BAD, block);
                Await.until(
                        "the report ends",
                        60,
                        () -> problems(cluster).filter(all -> !all.contains(expected)).isPresent());
                cluster.await(
                        "the mirror has moved", "db", now -> !now.locations().containsKey(mirror));
                assertArrayEquals(block, client.read(BAD, Blocks.SIZE));
            }
        }
    }

    private static Optional<List<Problem>> problems(TestCluster cluster) {
        return cluster.client().ask(new Query.ShowStatus()) instanceof Answer.Status status
                ? Optional.of(status.problems())
                : Optional.empty();
    }

    @Test
    void aBlockThatAReadFindsLostIsReportedAcrossARestartUntilNothingContainsIt(
            @TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            VolumeView view = cluster.createVolume("db", 2 * MIB, MIB, new VolumePolicy(1, 1));
            MirrorId mirror = view.extents().getLast().mirrors().getFirst();
            String server = Objects.requireNonNull(view.locations().get(mirror)).server().name();
            byte[] block = TestValues.random(1, Blocks.SIZE);
            String inVolume = "4KiB at offset " + BAD;
            String inSnapshot = inVolume + " of its snapshot with";
            try (NbdClient client = cluster.connect(server, "db")) {
                cluster.snapshot("db", "before");
                client.write(BAD, block);
                cluster.snapshot("db", "with");
                ServerFiles.corrupt(cluster.device(server).resolve("log"), block, 0);
                assertThrows(IOException.class, () -> client.read(BAD, Blocks.SIZE));
            }
            awaitLost(cluster, view, inVolume, inSnapshot);

            cluster.stop(server);
            awaitLost(cluster, view);
            cluster.start(server);
            awaitLost(cluster, view, inVolume, inSnapshot);

            try (NbdClient client = cluster.connect(server, "db")) {
                client.write(BAD, block);
                cluster.snapshot("db", "after");
            }
            awaitLost(cluster, view, inSnapshot);
            cluster.client().submit(new Command.DeleteSnapshot("db", "with"));
            awaitLost(cluster, view);
        }
    }

    private static void awaitLost(TestCluster cluster, VolumeView view, String... ranges)
            throws Exception {
        Await.until(
                "the lost ranges are " + List.of(ranges),
                60,
                () ->
                        cluster.client().ask(new Query.ShowConditions(List.of(view.volume().id())))
                                        instanceof Answer.Conditions found
                                && found.conditions().getFirst().faults().stream()
                                        .map(VolumeFault::subject)
                                        .filter(subject -> !subject.isEmpty())
                                        .toList()
                                        .equals(List.of(ranges)));
    }
}
