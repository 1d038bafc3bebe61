package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks both sides of P5 with a power cut of all servers, some time after a volume was flushed. A
 * client that has lost a write since gets an error. A new client gets none, and nobody does if the
 * volume has stayed idle.
 */
final class P5SitePowerCut {

    private static final String MISSED = "P5 loss is told";
    private static final String NEEDLESS = "P5 no needless report";

    /** Above the stamps of all clients and of the origin. */
    private static final long FIRST_STAMP = 1L << 61;

    private final World world;
    private final SeededRandom rng;
    private final Volume volume;
    private final RequestDriver driver;

    /** The last acknowledged stamp at each offset. */
    private final Map<Long, Long> written = new HashMap<>();

    private long stamp = FIRST_STAMP;

    P5SitePowerCut(World world) {
        this.world = world;
        this.rng = new SeededRandom(world.seed() ^ 0x1D1E);
        this.volume = rng.pick(world.volumes());
        this.driver = new RequestDriver(world, volume.name() + " is not served around a power cut");
    }

    void check() {
        // A flatten changes the volume without a client, and a move can end the epoch.
        if (!world.recordsIdleExtents()
                || world.checkingHealth()
                || world.setup().clones()
                || world.metadata().balancing().enabled()) {
            return;
        }
        world.beginHealthCheck();
        world.metadata().latePercent(0);
        AttachedVolume client = flushedAndIdle();
        boolean idle = rng.oneIn(3);
        if (!idle) {
            write(rng.oneIn(2) ? client : afterRestart());
        }
        world.servers().forEach(Server::losePower);
        world.servers().forEach(Server::start);

        AttachedVolume newClient = attach();
        newClient.declareNew();
        if (reportsLoss(newClient)) {
            throw new Violation(NEEDLESS, "a new client of " + volume.name() + " got an error");
        }
        AttachedVolume survivor = attach();
        boolean told = reportsLoss(survivor);
        if (idle && told) {
            throw new Violation(NEEDLESS, volume.name() + " was flushed and idle");
        }
        if (!told && lostWrites(survivor)) {
            throw new Violation(MISSED, volume.name() + " lost writes, but a flush succeeded");
        }
    }

    private AttachedVolume flushedAndIdle() {
        AttachedVolume client = attach();
        write(client);
        // The second flush follows any move of the lease that this client has caused.
        for (int i = 0; i < 2; i++) {
            boolean _ = reportsLoss(client);
            driver.pass(Nanos.seconds(2));
        }
        volume.extents().stream()
                .map(world::row)
                .filter(ExtentRow::lossUntold)
                .forEach(this::endReports);
        return client;
    }

    private void endReports(ExtentRow row) {
        Command.MemberChange told =
                new Command.RecordLossTold(
                        row.id(),
                        world.leaseEpoch(volume.id()),
                        row.setVersion(),
                        row.lossyActivations(),
                        0);
        world.metadata().own(new Command.ChangeMembers(List.of(told)));
    }

    /** Continues under a new coordinator, which may run an earlier version. */
    private AttachedVolume afterRestart() {
        world.downgraded(!rng.oneIn(3));
        world.servers().forEach(Server::crash);
        world.servers().forEach(Server::start);
        AttachedVolume client = attach();
        driver.pass(Nanos.seconds(2));
        world.downgraded(false);
        return client;
    }

    private void write(AttachedVolume client) {
        for (long left = rng.oneIn(2) ? 1 : rng.between(2, 4); left > 0; left--) {
            long offset = rng.below(world.setup().extents()) * world.setup().extentBytes();
            byte[] data = Content.data(++stamp, Content.UNITS_PER_BLOCK);
            driver.<Done>await(reply -> client.write(offset, data, false, reply));
            written.put(offset, stamp);
        }
    }

    private boolean lostWrites(AttachedVolume client) {
        return written.entrySet().stream()
                .anyMatch(write ->
                        Content.stamp(
                                        driver.<byte[]>await(reply ->
                                                client.read(write.getKey(), Blocks.SIZE, reply)),
                                        0)
                                != write.getValue());
    }

    private boolean reportsLoss(AttachedVolume client) {
        return driver.<Boolean>await(reply ->
                client.flush(
                        Reply.of(
                                _ -> reply.done(false),
                                (code, why) -> {
                                    if (code == ErrorCode.LOST_UNFLUSHED) {
                                        reply.done(true);
                                    } else {
                                        reply.failed(code, why);
                                    }
                                })));
    }

    private AttachedVolume attach() {
        driver.pass(Nanos.millis(500));
        Answer.Volume found =
                (Answer.Volume) world.metadata().catalog().ask(new Query.ReadVolume(volume.id()));
        return driver.await(reply ->
                rng.pick(world.servers())
                        .process()
                        .orElseThrow()
                        .frontEnd()
                        .leases()
                        .attach(found.view(), 0, reply));
    }
}
