package io.ashlar.dataplane.server.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.coordinator.ListPermits;
import io.ashlar.dataplane.coordinator.Note;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns coordinator events ({@link Note}) into log lines and metrics. Thread-safe. */
public final class CoordinatorMetrics {

    private static final Logger LOG = LoggerFactory.getLogger("io.ashlar.coordinator");

    /** No event ends an abandoned resync, so the least recently used entries are dropped. */
    private static final int MAX_RESYNCS = 4096;

    private final Meter activated;
    private final Meter lossy;
    private final Meter removed;
    private final Meter added;
    private final Meter copiedBytes;
    private final Meter repaired;
    private final Meter unreadable;
    private final Map<MirrorId, Copying> copying =
            Collections.synchronizedMap(
                    new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true) {
                        @Override
                        protected boolean removeEldestEntry(Map.Entry<MirrorId, Copying> eldest) {
                            return size() > MAX_RESYNCS;
                        }
                    });

    public CoordinatorMetrics(MetricRegistry registry) {
        activated = registry.meter("coordinator.activations");
        lossy = registry.meter("coordinator.activations.lossy");
        removed = registry.meter("coordinator.members.removed");
        added = registry.meter("coordinator.members.added");
        copiedBytes = registry.meter("resync.copied.bytes");
        unreadable = registry.meter("coordinator.blocks.unreadable");
        repaired = registry.meter("coordinator.blocks.repaired");
    }

    /** Publishes the number of resyncs that wait for their turn. */
    public static void showWaiting(MetricRegistry registry, ListPermits permits) {
        registry.counter(
                "resync.waiting",
                () ->
                        new Counter() {
                            @Override
                            public long getCount() {
                                return permits.waiting();
                            }
                        });
    }

    /**
     * The progress of one mirror's resync, in blocks.
     *
     * @param stale the blocks to copy when the resync began
     * @param left the blocks still to copy
     * @param copied the blocks copied by this resync and by earlier, interrupted ones
     */
    private record Copying(long stale, long left, long copied) {

        Copying again(long blocks) {
            return new Copying(blocks, blocks, copied);
        }

        Copying on(int blocks, long leftNow) {
            return new Copying(stale, leftNow, copied + blocks);
        }

        /** Returns the completed quarters, from 0 to 4. */
        long quarters() {
            return stale == 0 ? 4 : 4 * (stale - left) / stale;
        }
    }

    private static ByteSize bytes(long blocks) {
        return new ByteSize(blocks << Blocks.SHIFT);
    }

    public void noted(String volume, Note note) {
        switch (note) {
            case Note.ExtentActivated n -> {
                activated.mark();
                if (n.lossy()) {
                    lossy.mark();
                    LOG.error(
                            "volume {}: extent {} is active again, but writes may be lost; if all its mirrors lost power, only unflushed writes are affected",
                            volume,
                            n.extent());
                }
            }
            case Note.MirrorLeftBehind n -> {
                removed.mark();
                LOG.warn(
                        "volume {}: mirror {} left the in-sync set at a takeover: {}",
                        volume,
                        n.mirror(),
                        n.why());
            }
            case Note.MirrorAdopted n ->
                    LOG.error(
                            "volume {}: extent {} continues from mirror {} by an operator's override; {} of that mirror are stale",
                            volume,
                            n.extent(),
                            n.mirror(),
                            bytes(n.stale()));
            case Note.RemovalProposed n ->
                    LOG.warn(
                            "volume {}: mirror {} leaves the in-sync set: {}",
                            volume,
                            n.mirror(),
                            n.why());
            case Note.MemberRemoved _ -> removed.mark();
            case Note.ResyncStarted n -> {
                Copying now =
                        copying.merge(
                                n.mirror(),
                                new Copying(n.blocks(), n.blocks(), 0),
                                (before, _) -> before.again(n.blocks()));
                LOG.info(
                        "volume {}: mirror {} is back, {} to copy, {} copied earlier",
                        volume,
                        n.mirror(),
                        bytes(n.blocks()),
                        bytes(now.copied()));
            }
            case Note.MirrorFull n ->
                    LOG.warn(
                            "volume {}: the device of mirror {} has no free space for its data; retrying with a backoff of up to 10 s",
                            volume,
                            n.mirror());
            case Note.BlocksCopied n -> {
                copiedBytes.mark((long) n.blocks() << Blocks.SHIFT);
                Copying before = copying.get(n.mirror());
                if (before != null) {
                    Copying now = before.on(n.blocks(), n.left());
                    copying.put(n.mirror(), now);
                    if (now.quarters() > before.quarters()) {
                        LOG.info(
                                "volume {}: mirror {}: {} % copied, {} left",
                                volume, n.mirror(), 25 * now.quarters(), bytes(n.left()));
                    }
                }
            }
            case Note.MemberAdded n -> {
                added.mark();
                LOG.info(
                        "volume {}: mirror {} is in sync again, {} bytes copied",
                        volume,
                        n.mirror(),
                        Optional.ofNullable(copying.remove(n.mirror()))
                                .map(done -> done.copied() << Blocks.SHIFT)
                                .orElse(0L));
            }
            case Note.BlockUnreadable n -> {
                unreadable.mark();
                LOG.error(
                        "volume {}: block {} of extent {} cannot be read on any in-sync mirror;"
                                + " reads of it fail until it is overwritten, or, if only an old"
                                + " version is damaged, in the snapshots that contain that version",
                        volume,
                        n.block(),
                        n.extent());
            }
            case Note.BlockRepaired n -> {
                repaired.mark();
                LOG.warn(
                        "volume {}: block {} of mirror {} was bad and is repaired",
                        volume,
                        n.block(),
                        n.mirror());
            }
        }
    }
}
