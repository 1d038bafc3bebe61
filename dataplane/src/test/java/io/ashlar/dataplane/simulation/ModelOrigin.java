package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.lease.OriginSource;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.TablesView;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A simulated origin snapshot whose units all have one stamp. After a random time, or when the
 * metadata asks for it, the clone must copy its remaining inherited blocks.
 */
final class ModelOrigin implements OriginSource {

    /**
     * From this epoch on, the metadata asks for the copy, as it does after {@code volume flatten}.
     */
    private static final long FLATTEN_EPOCH = 4;

    private final ServerProcess process;
    private final World world;
    private final VolumeId clone;
    private final long copiesFrom;

    ModelOrigin(ServerProcess process, Origin origin) {
        this.process = process;
        this.world = process.server().world();
        this.clone = origin.volume();
        this.copiesFrom = world.eventQueue().now() + world.rng().between(0, Nanos.seconds(8));
    }

    @Override
    public void read(long first, int count, Reply<Payload> reply) {
        answer(
                () -> {
                    int units = count * Content.UNITS_PER_BLOCK;
                    reply.done(Payload.of(Content.data(Content.INHERITED, units)));
                },
                reply);
    }

    @Override
    public void survey(long first, int count, Reply<byte[]> reply) {
        answer(
                () -> {
                    byte[] kinds = new byte[count];
                    Arrays.fill(kinds, PageImage.DATA);
                    reply.done(kinds);
                },
                reply);
    }

    private void answer(Runnable found, Reply<?> reply) {
        SeededRandom rng = world.rng();
        boolean fails = rng.oneIn(30);
        process.after(
                rng.skewed(Nanos.micros(50), Nanos.millis(3)),
                () -> {
                    if (fails) {
                        reply.failed(ErrorCode.UNAVAILABLE, "no server can supply the origin now");
                    } else {
                        found.run();
                    }
                });
    }

    @Override
    public boolean found() {
        return true;
    }

    @Override
    public boolean toCopy() {
        boolean due = world.eventQueue().now() >= copiesFrom;
        return due && world.injector().copiesOrigin(process.coordinatorEpochs().latest(clone));
    }

    @Override
    public void close() {}

    /** The simulated metadata has no origins, so this adds one with the clone's own id. */
    static VolumeView addTo(VolumeView view, World world) {
        VolumeRow row = view.volume();
        if (world.standsAlone(world.volume(row.id()))) {
            return view;
        }
        return new VolumeView(
                withOrigin(row, world),
                view.extents(),
                view.locations(),
                view.servers(),
                view.snapshots(),
                List.of(),
                row.lease().epoch() >= FLATTEN_EPOCH);
    }

    private static VolumeRow withOrigin(VolumeRow row, World world) {
        Origin origin =
                ModelRunner.happenIn(world.seed())
                        ? Origin.external(row.id())
                        : new Origin(row.id(), new SnapshotId(1), 1);
        return row.withOrigin(Optional.of(origin));
    }

    private static boolean mayLeave(Volume volume, World world) {
        TablesView tables = world.metadata().tables();
        return FlattenRule.mayLeaveOrigin(
                tables, withOrigin(tables.volumes().require(volume.id()), world));
    }

    /**
     * Reports the copy, which is accepted if the epoch is current and enough mirrors are in sync.
     */
    static void copied(CoordinatorEpoch coordinatorEpoch, Consumer<Answer> answer) {
        World world = coordinatorEpoch.world();
        world.eventQueue()
                .after(
                        world.rng().skewed(Nanos.millis(1), Nanos.seconds(1)),
                        () -> {
                            if (world.current(coordinatorEpoch)
                                    && mayLeave(coordinatorEpoch.volume(), world)) {
                                world.leavesOrigin(coordinatorEpoch.volume());
                                coordinatorEpoch
                                        .process()
                                        .after(0, () -> answer.accept(new Answer.Done()));
                            } else if (ModelRunner.happenIn(world.seed())) {
                                Answer refusal =
                                        new Answer.Rejected(ErrorCode.CONFLICT, "too few copies");
                                coordinatorEpoch.process().after(0, () -> answer.accept(refusal));
                            }
                        });
    }
}
