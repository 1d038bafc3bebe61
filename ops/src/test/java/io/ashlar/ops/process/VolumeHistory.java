package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.attach.BulkConnection;
import io.ashlar.ops.attach.NbdConnector;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A caller that creates, attaches and deletes volumes under its own name prefix, and checks every
 * response against a model. It retries calls that get no response. Not thread-safe.
 */
final class VolumeHistory {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int BLOCK = 4096;
    private static final int MOST_VOLUMES = 20;

    private record Made(Command.CreateVolume command, VolumeId id, long writes, long epoch) {}

    private final String prefix;
    private final MetadataClient metadata;
    private final List<HostPort> servers;
    private final NbdConnector connector;
    private final Random random;
    private final List<Made> living = new ArrayList<>();
    private final List<VolumeId> ids = new ArrayList<>();

    VolumeHistory(String prefix, LocalCluster cluster, long seed) {
        this.prefix = prefix;
        this.metadata = cluster.metadata();
        this.connector = NbdConnector.of(cluster.hostTls());
        this.servers = Stream.of("server-1", "server-2", "server-3").map(cluster::nbd).toList();
        this.random = new Random(seed);
    }

    void step() {
        if (random.nextInt(MOST_VOLUMES) >= living.size()) {
            create();
            return;
        }
        Made some = living.remove(random.nextInt(living.size()));
        assertEquals(some.id, row(() -> metadata.submit(some.command)).id(), "a repetition");
        if (random.nextBoolean()) {
            delete(some);
        } else {
            living.add(attach(some));
        }
    }

    private void create() {
        Command.CreateVolume command =
                new Command.CreateVolume(
                        UUID.randomUUID(), prefix + ids.size(), 1 << 20, 0, new VolumePolicy(3, 1));
        VolumeRow row = row(() -> metadata.submit(command));
        assertEquals(command.name(), row.name());
        ids.add(row.id());
        living.add(new Made(command, row.id(), 0, 0));
    }

    private void delete(Made volume) {
        String name = volume.command.name();
        Answer answer =
                answer(() -> metadata.submit(new Command.DeleteVolume(name, true).permanently()));
        if (!(answer instanceof Answer.Done)) { // an attempt whose response was lost succeeded
            assertEquals(ErrorCode.NOT_FOUND, refusal(() -> answer));
        }
        assertEquals(ErrorCode.CONFLICT, refusal(() -> metadata.submit(volume.command)));
        assertEquals(ErrorCode.NOT_FOUND, refusal(() -> metadata.ask(new Query.ShowVolume(name))));
    }

    /** Attaches the volume, verifies the block written last, and writes the next block. */
    private Made attach(Made volume) {
        String name = volume.command.name();
        long writes =
                patiently(() -> {
                    try (BulkConnection client =
                            BulkConnection.attach(
                                    connector, servers.get(random.nextInt(servers.size())), name)) {
                        assertArrayEquals(
                                block(volume.id, volume.writes),
                                client.read(volume.writes * BLOCK, BLOCK),
                                name);
                        client.write(
                                (volume.writes + 1) * BLOCK, block(volume.id, volume.writes + 1));
                        client.flush();
                        return volume.writes + 1;
                    }
                });
        long epoch = row(() -> metadata.ask(new Query.ShowVolume(name))).lease().epoch();
        assertTrue(epoch >= Math.max(1, volume.epoch), "the epoch of " + name + " went back");
        return new Made(volume.command, volume.id, writes, epoch);
    }

    private static byte[] block(VolumeId id, long number) {
        return ByteBuffer.allocate(BLOCK).putLong(number).putLong(number * id.value()).array();
    }

    /** Compares the metadata with the acknowledged calls; returns all volume ids ever received. */
    List<VolumeId> check() {
        Query own =
                new Query.ListVolumes(false, new VolumeSelection(prefix, Optional.empty(), "", 0));
        assertEquals(
                living.stream().collect(Collectors.toMap(Made::id, made -> made.command.name())),
                ((Answer.Volumes) answer(() -> metadata.ask(own))).names());
        living.forEach(this::attach);
        return ids;
    }

    private static VolumeRow row(Supplier<Answer> call) {
        Answer answer = answer(call);
        return assertInstanceOf(Answer.Volume.class, answer, answer::toString).view().volume();
    }

    private static ErrorCode refusal(Supplier<Answer> call) {
        return assertInstanceOf(Answer.Rejected.class, answer(call)).code();
    }

    /**
     * Retries temporary rejections: a new leader may not have a heartbeat from every server yet.
     */
    private static Answer answer(Supplier<Answer> call) {
        return Await.until(
                "an answer",
                LIMIT,
                () -> patiently(call),
                answer ->
                        !(answer instanceof Answer.Rejected rejected
                                && Set.of(ErrorCode.UNAVAILABLE, ErrorCode.UNPLACEABLE)
                                        .contains(rejected.code())));
    }

    static <T> T patiently(Supplier<T> call) {
        return Await.present("a call succeeds", LIMIT, () -> attempt(call));
    }

    private static <T> Optional<T> attempt(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (StorageException e) {
            System.out.println("tried again: " + e.getMessage());
            return Optional.empty();
        }
    }
}
