package io.ashlar.dataplane.simulation;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.dataplane.journal.JournalRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks P5: a client whose acknowledged, unflushed write was lost in a lossy activation gets an
 * error on a flush before any flush succeeds.
 */
final class P5LossIsTold implements Checker {

    private static final String NAME = "P5 loss is told";

    /**
     * A write whose acknowledgement the client has seen, when that was, and an upper bound of its
     * seq.
     */
    private record Unflushed(Client client, ExtentId extent, long at, long seq) {}

    /** A client's flush, and the connection on which it was sent. */
    private record Asked(long connection, long at) {}

    /** A coordinator's flush. */
    private record Flushed(Volume volume, long epoch, long begun, long done) {}

    /**
     * A loss that a client must be told of.
     *
     * @param at when it happened
     * @param epoch the epoch that continued without the writes
     * @param toldOn the connections on which the client was told
     */
    private record Owed(long at, long epoch, Set<Long> toldOn) {}

    private final World world;
    private final Set<Unflushed> unflushed = new HashSet<>();
    private final List<Flushed> flushed = new ArrayList<>();
    private final Map<Attempt, Asked> flushes = new HashMap<>();
    private final Map<Client, Owed> owed = new HashMap<>();

    /** The highest seq that any mirror has appended since the last loss. */
    private final Map<ExtentId, Long> highestSeq = new HashMap<>();

    P5LossIsTold(World world) {
        this.world = world;
    }

    @Override
    public void asked(Attempt attempt, long connection) {
        if (attempt.op() instanceof Op.Flush) {
            flushes.put(attempt, new Asked(connection, world.history().tick()));
        }
    }

    @Override
    public void flushed(CoordinatorEpoch coordinatorEpoch, long begun) {
        flushed.add(
                new Flushed(
                        coordinatorEpoch.volume(),
                        coordinatorEpoch.epoch(),
                        begun,
                        world.history().tick()));
        unflushed.removeIf(write ->
                write.at() < begun && coordinatorEpoch.volume().extents().contains(write.extent()));
    }

    @Override
    public void answered(long epoch, Attempt attempt, Result result) {
        Asked asked = flushes.remove(attempt);
        if (asked == null) {
            return;
        }
        Client client = attempt.client();
        switch (result) {
            case Result.Done _ -> {
                Owed loss = owed.get(client);
                if (loss != null
                        && !loss.toldOn().contains(asked.connection())
                        && !doneBefore(loss, client, asked)) {
                    throw new Violation(
                            NAME, client + " lost writes, but " + attempt + " said nothing");
                }
            }
            case Result.Failed(ErrorCode code, String _) when code == ErrorCode.LOST_UNFLUSHED ->
                    Optional.ofNullable(owed.get(client))
                            .ifPresent(loss -> loss.toldOn().add(asked.connection()));
            case Result.Failed _, Result.Seen _ -> {}
        }
    }

    /**
     * Whether the flush may have completed before the loss, with a delayed reply. A paused
     * coordinator receives late what the mirrors did before they were fenced.
     */
    private boolean doneBefore(Owed loss, Client client, Asked asked) {
        return flushed.stream()
                .anyMatch(f ->
                        f.volume().equals(client.volume())
                                && f.begun() > asked.at()
                                && (f.done() < loss.at() || f.epoch() < loss.epoch()));
    }

    @Override
    public void completed(Client client, Attempt attempt, Result result) {
        if (attempt.op() instanceof Op.Flush
                && result instanceof Result.Failed(ErrorCode code, String _)
                && code == ErrorCode.LOST_UNFLUSHED) {
            owed.remove(client);
        }
        if (attempt.op() instanceof Op.Change change
                && result instanceof Result.Done
                && !change.fua()) {
            int last = change.first() + change.units() - 1;
            for (int unit : new int[] {change.first(), last}) {
                ExtentId extent = world.extents().get(unit / world.setup().extentUnits());
                unflushed.add(
                        new Unflushed(
                                client,
                                extent,
                                world.history().tick(),
                                highestSeq.getOrDefault(extent, 0L)));
            }
        }
    }

    @Override
    public void appended(ModelMirror mirror, JournalRecord record) {
        highestSeq.merge(world.extentOf(mirror.id()), mirror.last().seq(), Math::max);
    }

    @Override
    public void lost(ExtentId extent) {
        long kept = world.row(extent).history().getLast().firstSeq() - 1;
        highestSeq.put(extent, kept);
        if (!world.row(extent).lossUntold()) {
            // The extent counts as idle, which is right only for the writes that it has kept.
            unflushed.removeIf(write -> write.extent().equals(extent) && write.seq() <= kept);
        }
        for (Unflushed write : Set.copyOf(unflushed)) {
            if (write.extent().equals(extent)) {
                long epoch = world.row(extent).history().getLast().epoch();
                owed.put(write.client(), new Owed(world.history().tick(), epoch, new HashSet<>()));
                unflushed.remove(write);
            }
        }
    }
}
