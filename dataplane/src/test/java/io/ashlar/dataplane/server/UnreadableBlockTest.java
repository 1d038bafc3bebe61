package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.UnreadableRange;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves the only mirror of a volume after one of its blocks was corrupted on the disk. */
@Timeout(180)
@Tag("long")
final class UnreadableBlockTest {

    private static final int MIB = 1 << 20;
    private static final int BAD = MIB + 5 * Blocks.SIZE;

    @Test
    void theStatusNamesTheBlockUntilItIsOverwritten(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            Answer created =
                    cluster.client()
                            .submit(
                                    new Command.CreateVolume(
                                            UUID.randomUUID(),
                                            "db",
                                            2 * MIB,
                                            MIB,
                                            new VolumePolicy(1, 1)));
            VolumeView view = assertInstanceOf(Answer.Volume.class, created).view();
            MirrorId mirror = view.extents().getLast().mirrors().getFirst();
            String source = Objects.requireNonNull(view.locations().get(mirror)).server().name();
            String target = source.equals("server-1") ? "server-2" : "server-1";
            byte[] block = new byte[Blocks.SIZE];
            new Random(1).nextBytes(block);
            try (NbdClient client = cluster.connect(source, "db")) {
                client.write(BAD, block);
                client.flush();
                ServerFiles.corrupt(cluster.device(source).resolve("log"), block);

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
                                .problem("db");
                Await.until(
                        "the block is reported",
                        60,
                        () -> problems(cluster).filter(all -> all.contains(expected)).isPresent());

                client.write(BAD, block);
                Await.until(
                        "the report ends",
                        60,
                        () -> problems(cluster).filter(all -> !all.contains(expected)).isPresent());
                Await.until(
                        "the mirror has moved",
                        60,
                        () ->
                                cluster.client().ask(new Query.ShowVolume("db"))
                                                instanceof Answer.Volume now
                                        && !now.view().locations().containsKey(mirror));
                assertArrayEquals(block, client.read(BAD, Blocks.SIZE));
            }
        }
    }

    private static Optional<List<Problem>> problems(TestCluster cluster) {
        return cluster.client().ask(new Query.ShowStatus()) instanceof Answer.Status status
                ? Optional.of(status.problems())
                : Optional.empty();
    }
}
