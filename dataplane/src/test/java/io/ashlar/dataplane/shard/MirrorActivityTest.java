package io.ashlar.dataplane.shard;

import static io.ashlar.dataplane.TestValues.CLUSTER;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.LogOptions;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.dataplane.store.log.Samples;
import io.ashlar.dataplane.volume.VolumeActivity;
import io.netty.channel.EventLoopGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which requests to a mirror make its volume count as busy on the mirror's server. */
final class MirrorActivityTest {

    private static final MirrorId MIRROR = new MirrorId(4);
    private static final BlockRange BLOCK = new BlockRange(0, 1);
    private static final MirrorLabel LABEL = TestValues.label(new VolumeId(2), 3);
    private static final MirrorRequest WRITE =
            new MirrorRequest.Write(
                    new JournalRecord.Write(new Position(1, 1), new Change.Zero(BLOCK, true), 0));

    @TempDir private Path directory;

    @Test
    void aWriteIsSeenByOtherVolumes() throws Exception {
        assertTrue(hasBusyNeighbour("other", WRITE));
    }

    @Test
    void aReadIsSeenByOtherVolumes() throws Exception {
        assertTrue(hasBusyNeighbour("other", new MirrorRequest.Read(1, BLOCK)));
    }

    @Test
    void aVolumeIsNotItsOwnNeighbour() throws Exception {
        assertFalse(hasBusyNeighbour("v", WRITE));
    }

    @Test
    void aHeartbeatDoesNotCount() throws Exception {
        assertFalse(hasBusyNeighbour("other", new MirrorRequest.Ask(1, 0)));
    }

    private boolean hasBusyNeighbour(String volume, MirrorRequest request) throws Exception {
        Samples.format(directory, "32MiB");
        EventLoopGroup loops = Transport.best().loops(1);
        try (LogStore device = LogStore.open(directory, CLUSTER, LogOptions.DEFAULT)) {
            Devices devices = new Devices(List.of(device));
            Shard shard = OneMirrorVolume.isolatedShard(loops.next(), Timing.DEFAULT, devices);
            StoredMirror stored =
                    new StoredMirror(
                            MIRROR,
                            LABEL,
                            Standing.NEW,
                            Position.START,
                            new BlockSet(),
                            List.of(),
                            0);
            long before = System.nanoTime();
            shard.loop().submit(() -> shard.mirrors().recovered(device, stored)).get();
            ToMirror message = new ToMirror(MIRROR, 1, 1, request);
            shard.loop()
                    .submit(() -> shard.mirrors().received(new ReplyPath.Here(shard), message))
                    .get();

            VolumeActivity.Reporter reporter = devices.activity().reporter();
            reporter.markBusy(volume, 0, before);
            return reporter.othersBusy();
        } finally {
            loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
