package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.coordinator.SnapshotReader;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.UUID;

/**
 * Checks that no write of a released owner is applied after the next owner's first. The released
 * owner keeps writing, while its server or the coordinator is paused, partitioned or killed. Under
 * the same faults, a snapshot must hold all that the last owner wrote before it froze the volume.
 */
final class ReleasedOwnerIsFenced {
    private static final String NAME = "a released owner is fenced";
    private static final String FREEZE = "a snapshot waits for its freeze";
    private static final int HANDOVERS = 2;

    /** Above the stamps of all clients and of the origin. */
    private static final long FIRST_STAMP = 1L << 61;

    private record Attached(Publication grant, Server server, AttachedVolume volume) {}

    private final World world;
    private final SeededRandom rng;
    private final Volume volume;
    private final RequestDriver driver;
    private long stamp = FIRST_STAMP;

    ReleasedOwnerIsFenced(World world) {
        this.world = world;
        this.driver = new RequestDriver(world, "the new owner is not served");
        this.rng = new SeededRandom(world.seed() ^ 0x0DD);
        this.volume = rng.pick(world.volumes());
    }

    void check() {
        if (world.checkingHealth() || rng.oneIn(2)) {
            return;
        }
        world.beginHealthCheck();
        world.metadata().latePercent(0);

        Attached owner = attach(take(0), world.servers());
        for (int machine = 1; machine <= HANDOVERS; machine++) {
            owner = handOver(owner, machine);
        }
        checkFreeze(owner);
    }

    private Attached handOver(Attached released, int machine) {
        keepWriting(
                released,
                released.server.process().orElseThrow(),
                world.eventQueue().now() + Nanos.seconds(12));
        driver.pass(rng.between(Nanos.millis(50), Nanos.millis(500)));
        Server struck = rng.oneIn(2) ? released.server : rng.pick(world.servers());
        world.eventQueue().after(rng.between(Nanos.millis(100), Nanos.seconds(6)), strike(struck));
        driver.pass(rng.between(0, Nanos.millis(200)));

        world.metadata()
                .own(
                        new Command.UnpublishVolume(
                                volume.name(), released.grant.node(), released.grant.number()));
        Attached next =
                attach(
                        take(machine),
                        world.servers().stream().filter(server -> server != struck).toList());
        long first = ++stamp;
        driver.<Done>await(reply -> next.volume.write(0, data(first), true, reply));
        driver.pass(Nanos.seconds(7));

        long found =
                Content.stamp(
                        driver.<byte[]>await(reply -> next.volume.read(0, Blocks.SIZE, reply)), 0);
        if (found != first) {
            throw new Violation(
                    NAME,
                    "%s has a write of %s, after one of %s"
                            .formatted(volume.name(), released.grant.node(), next.grant.node()));
        }
        return next;
    }

    /** The owner writes out its caches after the snapshot is requested, and then reports that. */
    private void checkFreeze(Attached owner) {
        Command plan =
                new Command.PlanSnapshots(
                        new UUID(0x0DD, 0),
                        List.of(new Command.WantedSnapshot(volume.name(), "frozen")),
                        0,
                        false);
        if (!(world.metadata().own(plan) instanceof Answer.Snapshots(List<SnapshotRow> planned))) {
            return;
        }
        SnapshotId id = planned.getFirst().id();
        Server struck =
                rng.pick(
                        world.servers().stream().filter(server -> server != owner.server).toList());
        world.eventQueue().after(rng.between(Nanos.millis(100), Nanos.seconds(3)), strike(struck));
        driver.pass(rng.between(Nanos.millis(500), Nanos.seconds(4)));
        long last = ++stamp;
        driver.<Done>await(reply -> owner.volume.write(0, data(last), true, reply));
        Answer answer =
                world.metadata()
                        .own(new Command.RecordFreeze(volume.id(), id, Consistency.FROZEN, ""));
        if (!(answer instanceof Answer.Done)) {
            throw new Violation(
                    FREEZE, "the freeze of %s is refused: %s".formatted(volume.name(), answer));
        }
        if (Content.stamp(firstBlock(id), 0, 0) != last) {
            throw new Violation(
                    FREEZE,
                    "the snapshot of %s lacks a write from before its freeze"
                            .formatted(volume.name()));
        }
    }

    private Payload firstBlock(SnapshotId id) {
        driver.pass(Nanos.seconds(15));
        VolumeView view = view();
        SnapshotRow taken =
                view.snapshots().stream()
                        .filter(row -> row.id().equals(id) && row.taken())
                        .findFirst()
                        .orElseThrow(() ->
                                new Violation(
                                        FREEZE,
                                        "%s is frozen, but has no snapshot"
                                                .formatted(volume.name())));
        ServerProcess process = world.servers().getFirst().process().orElseThrow();
        SnapshotReader reader = new SnapshotClient(process, volume, view, taken).reader();
        return driver.await(reply -> reader.read(0, 1, reply));
    }

    private VolumeView view() {
        Query query = new Query.ReadVolume(volume.id());
        return ((Answer.Volume) world.metadata().catalog().ask(query)).view();
    }

    /** Begins a fault, and returns its repair. */
    private Runnable strike(Server server) {
        ServerProcess process = server.process().orElseThrow();
        return switch (rng.below(4)) {
            case 0 -> {
                process.freeze();
                yield process::thaw;
            }
            case 1 -> {
                server.crash();
                yield server::start;
            }
            case 2 -> {
                isolate(server);
                yield () -> {
                    server.cutFromMetadata(false);
                    world.network().mendAll();
                };
            }
            default -> () -> {};
        };
    }

    private void isolate(Server server) {
        server.cutFromMetadata(rng.oneIn(2));
        for (Server other : world.servers()) {
            if (other != server) {
                world.network().cut(server, other);
                world.network().cut(other, server);
            }
        }
    }

    /** The owner ignores errors, and never learns that it was released. */
    private void keepWriting(Attached owner, ServerProcess process, long until) {
        if (world.eventQueue().now() < until) {
            owner.volume.write(0, data(++stamp), false, Reply.of(_ -> {}, (_, _) -> {}));
            process.after(
                    rng.between(Nanos.millis(20), Nanos.millis(300)),
                    () -> keepWriting(owner, process, until));
        }
    }

    private static byte[] data(long stamp) {
        return Content.data(stamp, Content.UNITS_PER_BLOCK);
    }

    /** A server that has just restarted delays the owner until its first heartbeat. */
    private Publication take(int machine) {
        UUID id = new UUID(0x0DD, machine);
        Opener opener = new Opener("host-" + machine, id, id, "nbd0", id, "");
        long deadline = world.eventQueue().now() + MetadataGroup.SESSION.toNanos();
        Answer answer = askToTake(opener);
        while (answer instanceof Answer.Rejected(ErrorCode code, _)
                && code == ErrorCode.UNAVAILABLE
                && world.eventQueue().now() < deadline) {
            driver.pass(Nanos.millis(100));
            answer = askToTake(opener);
        }
        if (!(answer instanceof Answer.Volume(VolumeView view))) {
            throw new Violation(NAME, opener + " is refused: " + answer);
        }
        return view.volume().publications().ownedBy(opener::equals).getFirst();
    }

    private Answer askToTake(Opener opener) {
        for (ServerRow server : world.metadata().tables().servers().rows()) {
            world.metadata()
                    .catalog()
                    .ask(new Query.ReportClients(server.id(), server.nonce(), List.of()));
        }
        return world.metadata().own(new Command.TakeVolume(volume.id(), opener, false));
    }

    private Attached attach(Publication grant, List<Server> servers) {
        return driver.await(reply -> {
            Server server = rng.pick(servers);
            server.process()
                    .orElseThrow()
                    .frontEnd()
                    .leases()
                    .attach(
                            view(),
                            grant.number(),
                            Reply.then(
                                    attached -> reply.done(new Attached(grant, server, attached)),
                                    reply));
        });
    }
}
