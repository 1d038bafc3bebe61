package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator of a volume with many extents of 16 GiB. Each extent has a member, and a new
 * mirror on another server. The mirrors are scripted, and answer in the next step.
 */
final class LargeVolume implements QuietPort {

    static final ServerId TARGET = new ServerId("target");

    static final ServerId SECOND = new ServerId("second");
    private static final ServerId SOURCE = new ServerId("source");
    private static final long EXTENT_BYTES = 16L << 30;
    private static final long ROOM = 1L << 50;
    private static final long EPOCH = 5;

    final VolumeCoordinator coordinator;

    final CopyBudget budget;

    /** The lists that the new mirrors have recorded. */
    final Map<MirrorId, BlockSet> stale = new HashMap<>();

    /** The requests that are never answered. */
    Predicate<MirrorRequest> hangs = _ -> false;

    /** Whether the target's device refuses to start resyncs. */
    boolean busy;

    /** The members whose page reads are never answered. */
    Predicate<MirrorId> unreadable = _ -> false;

    /** The zero runs of each member. */
    List<ZeroRun> zeros = List.of();

    int pagesRead;
    int listings;

    private final Map<ExtentId, ExtentRow> rows = new LinkedHashMap<>();
    private final Queue<Runnable> answers = new ArrayDeque<>();
    private final BlockSet written;
    private long now;

    /**
     * Starts the takeover.
     *
     * @param written the blocks that each extent has
     * @param policy with one mirror, the second mirrors are in sync and retiring, instead of new;
     *     with three, each extent has a second member
     */
    LargeVolume(
            ListPermits permits,
            int targetDisk,
            int extents,
            BlockSet written,
            VolumePolicy policy) {
        this.written = written;
        this.budget = new CopyBudget(1L << 40, 0, permits);
        VolumeId id = new VolumeId(100L * targetDisk + extents);
        Map<MirrorId, LocationRow> locations = new HashMap<>();
        for (int i = 0; i < extents; i++) {
            ExtentId extent = new ExtentId(i + 1);
            MirrorId member = new MirrorId(2L * i + 1);
            MirrorId other = new MirrorId(2L * i + 2);
            locations.put(member, new LocationRow(member, extent, SOURCE, disk(0)));
            locations.put(other, new LocationRow(other, extent, TARGET, disk(targetDisk)));
            List<MirrorId> mirrors = new ArrayList<>(List.of(member, other));
            if (policy.mirrors() == 3) {
                MirrorId second = new MirrorId(2L * extents + i + 1);
                locations.put(second, new LocationRow(second, extent, SECOND, disk(99)));
                mirrors.add(1, second);
            }
            ExtentRow row =
                    ExtentRow.born(extent, id, i, mirrors)
                            .withHistory(List.of(new EpochStart(1, 1)), 0);
            rows.put(
                    extent,
                    policy.mirrors() == 1
                            ? row.withPlan(row.mirrors(), List.of(other), 1)
                            : row.withInSync(mirrors.subList(0, mirrors.size() - 1)));
        }
        VolumeRow volume =
                new VolumeRow(
                        id,
                        "v",
                        extents * EXTENT_BYTES,
                        EXTENT_BYTES,
                        List.copyOf(rows.keySet()),
                        policy,
                        Lease.NEVER);
        coordinator =
                new VolumeCoordinator(
                        TestValues.CLUSTER,
                        EPOCH,
                        new VolumeView(
                                volume,
                                List.copyOf(rows.values()),
                                locations,
                                Map.of(),
                                List.of(),
                                List.of(),
                                false),
                        SOURCE,
                        Timing.DEFAULT,
                        budget,
                        this,
                        Optional.empty());
        coordinator.link(SOURCE, true);
        coordinator.link(SECOND, true);
        coordinator.link(TARGET, true);
    }

    private static DeviceId disk(int number) {
        return new DeviceId(new UUID(9, number));
    }

    /** Ticks at this time, and delivers the replies of some round trips. */
    void step(long nanos, int roundTrips) {
        now = nanos;
        coordinator.tick();
        for (int trip = 0; trip < roundTrips; trip++) {
            for (int left = answers.size(); left > 0; left--) {
                answers.remove().run();
            }
        }
    }

    boolean complete() {
        return coordinator.redundancy().missing() == 0;
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public void send(ServerId server, ToMirror to) {
        if (!hangs.test(to.request())) {
            boolean member =
                    rows.values().stream().anyMatch(row -> row.inSync().contains(to.mirror()));
            MirrorReply reply = answer(to.mirror(), member, to.request());
            if (reply != null) {
                answers.add(() ->
                        coordinator.received(new FromMirror(to.mirror(), EPOCH, to.conn(), reply)));
            }
        }
    }

    private @Nullable MirrorReply answer(MirrorId mirror, boolean member, MirrorRequest request) {
        BlockSet left = stale.getOrDefault(mirror, new BlockSet());
        return switch (request) {
            case MirrorRequest.Fence _ ->
                    new MirrorReply.Fenced(
                            member ? new Position(1, 9) : Position.START,
                            false,
                            new BlockSet(left),
                            0,
                            ROOM);
            case MirrorRequest.Ask ask -> new MirrorReply.Promised(ask.id(), ROOM);
            case MirrorRequest.ListChanged list -> {
                listings += member ? 1 : 0;
                yield new MirrorReply.Changed(list.id(), member ? written : new BlockSet());
            }
            case MirrorRequest.StartResync _ when busy ->
                    new MirrorReply.Failed(ErrorCode.UNAVAILABLE, "busy");
            case MirrorRequest.StartResync start -> {
                stale.put(mirror, start.stale());
                yield new MirrorReply.Copied(start.id());
            }
            case MirrorRequest.ReadImage read ->
                    unreadable.test(mirror) ? null : new MirrorReply.Image(read.id(), holes(read));
            case MirrorRequest.CopyPage copy -> {
                left.removePage(copy.image().page(), copy.image().mask());
                yield new MirrorReply.Copied(copy.id());
            }
            case MirrorRequest.ListZeros list -> new MirrorReply.Zeros(list.id(), zeros);
            case MirrorRequest.CopyZeros copy -> {
                left.remove(copy.run().range());
                yield new MirrorReply.Copied(copy.id());
            }
            case MirrorRequest.Flush flush -> new MirrorReply.Flushed(flush.id());
            case MirrorRequest.JoinReady join -> new MirrorReply.Ready(join.id());
            default -> null;
        };
    }

    private PageImage holes(MirrorRequest.ReadImage read) {
        pagesRead++;
        int[] indexes = BlockSet.indexes(read.mask());
        return new PageImage(
                read.page(),
                indexes,
                new long[indexes.length],
                new byte[indexes.length],
                Payload.zeros(0));
    }

    @Override
    public void propose(Command.MemberChange change) {
        ExtentRow before = Objects.requireNonNull(rows.get(change.extent()));
        ExtentRow after =
                switch (change) {
                    case Command.AddMember _ -> before.withInSync(before.mirrors());
                    case Command.RemoveMember _ ->
                            before.withInSync(before.mirrors().subList(0, 1));
                    default -> before;
                };
        rows.put(after.id(), after);
        answers.add(() ->
                coordinator.changed(change, new Answer.MemberResult(true, EPOCH, List.of(after))));
    }
}
