package io.ashlar.ops.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.CreateVolume;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Query.ShowStatus;
import io.ashlar.metadata.api.Query.ShowVolume;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.attach.BulkConnection;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.daemon.EmbeddedCluster;
import io.ashlar.ops.health.StatusReport;
import io.ashlar.ops.volume.VolumeHandover;
import io.ashlar.ops.volume.VolumeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;

/**
 * {@code ashlar train}: exercises a temporary cluster so that the JVM records the loaded and linked
 * classes in an ahead-of-time (AOT) cache (JEP 514). With the cache, a metadata peer starts in half
 * the time. The first time that a server takes over a volume from another server, clients also wait
 * less, because the server need not load classes from jars.
 */
@Command(
        name = "train",
        hidden = true,
        description =
                "Exercises a temporary cluster, so that the JVM can write its AOT " + "cache.")
record TrainCommand(Session session) implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(TrainCommand.class);

    private static final int LOWEST_PORT = 10_000;
    private static final int HIGHEST_PORT = 32_000;
    private static final int ATTEMPTS = 5;

    private static final String VOLUME = "train";
    private static final int BLOCK = 4096;
    private static final int BLOCKS = 256;

    @Override
    public void run() {
        try {
            Path directory = Files.createTempDirectory("ashlar-train-");
            try (EmbeddedCluster cluster = start(directory)) {
                session.group(cluster.group());
                CreateVolume create =
                        new CreateVolume(
                                UUID.randomUUID(),
                                VOLUME,
                                (long) BLOCKS * BLOCK,
                                0,
                                new VolumePolicy(3, 1));
                Answers.retryWhileUnavailable(() -> session.submit(create, Answer.Volume.class));
                session.print(
                        VolumeReport.of(ask(new ShowVolume(VOLUME), Answer.Volume.class).view()));
                serve(cluster);
                session.print(StatusReport.of(ask(new ShowStatus(), Answer.Status.class)));
                new AotDaemonTraining(
                                directory, cluster.group().getLast().port() + 1, session.err())
                        .run();
            } finally {
                FileTree.delete(directory);
            }
        } catch (IOException e) {
            throw StorageException.io("cannot use a temporary directory", e);
        }
    }

    private <A extends Answer> A ask(Query query, Class<A> expected) {
        return Answers.retryWhileUnavailable(() -> session.ask(query, expected));
    }

    /**
     * Runs I/O through the coordinator and through a forwarding server, while the volume is handed
     * over from server to server.
     */
    private void serve(EmbeddedCluster cluster) {
        try (BulkConnection first =
                        BulkConnection.attach(
                                NbdConnector.PLAIN, cluster.nbd().getFirst(), VOLUME);
                BulkConnection last =
                        BulkConnection.attach(
                                NbdConnector.PLAIN, cluster.nbd().getLast(), VOLUME)) {
            use(first, last);
            for (int server = EmbeddedCluster.MEMBERS; server > 0; server--) {
                handOver(new ServerId("server-" + server));
                use(first, last);
            }
        }
    }

    /**
     * Hands the volume over, and only logs a failure. On a slow machine the volume may move to a
     * different server than requested, which exercises the same code.
     */
    private void handOver(ServerId to) {
        try {
            session.print(new VolumeHandover(session, VOLUME).run(Optional.of(to)));
        } catch (StorageException e) {
            LOG.info("training handover failed: {}", e.getMessage());
        }
    }

    private static void use(BulkConnection... clients) {
        byte[] data = new byte[BLOCK];
        Arrays.fill(data, (byte) 1); // zeros would not train the data path
        for (BulkConnection client : clients) {
            for (int block = 0; block < BLOCKS; block++) {
                client.write((long) block * BLOCK, data);
                client.read((long) block * BLOCK, BLOCK);
            }
            client.flush();
        }
    }

    private static EmbeddedCluster start(Path directory) {
        for (int attempt = 1; ; attempt++) {
            int basePort = ThreadLocalRandom.current().nextInt(LOWEST_PORT, HIGHEST_PORT);
            try {
                return EmbeddedCluster.start(directory.resolve("try-" + attempt), basePort);
            } catch (StorageException e) {
                if (e.code() != ErrorCode.IN_USE || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }
}
