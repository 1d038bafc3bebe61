package io.ashlar.dataplane.simulation;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.coordinator.VolumeCoordinator;
import io.ashlar.dataplane.journal.Rollback;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;

/**
 * Simulates operators who take machine images, restore them, and boot clones from them. The last
 * current copy of an extent is never destroyed, but its server may be down when the image boots.
 */
final class MachineImages {
    private static final String ONE_PROCESS = "one process per server";

    private final World world;
    private final Nemesis nemesis;
    private final SeededRandom rng;

    MachineImages(World world, Nemesis nemesis, SeededRandom rng) {
        this.world = world;
        this.nemesis = nemesis;
        this.rng = rng;
    }

    /** Takes an image of a stopped or running server now, and restores it later. */
    void rollBack(Server server) {
        boolean stopped = rng.oneIn(2);
        if (stopped) {
            server.shutDown();
            nemesis.later(rng.between(Nanos.millis(20), Nanos.millis(300)), server::start);
        }
        ModelDevice image = server.device().image();
        nemesis.later(
                rng.between(Nanos.millis(400), Nanos.seconds(3)), () -> restore(server, image));
    }

    private void restore(Server server, ModelDevice image) {
        if (!image.device().equals(server.device().device())) {
            return;
        }
        if (!mayReplace(server, image)) {
            nemesis.later(Nanos.millis(200), () -> restore(server, image));
            return;
        }
        boolean beforeLastStart = image.generation().own().number() < registered(server).number();
        // Otherwise recovery detects the image by the boot id, the mount or the log's inode.
        boolean looksClean = beforeLastStart || (rng.percent(80) && flushesRevealIt(server, image));
        boot(server, image, looksClean);
    }

    private void boot(Server server, ModelDevice image, boolean looksClean) {
        server.restore(image, looksClean);
        nemesis.later(rng.between(Nanos.millis(20), Nanos.millis(500)), server::start);
        if (rng.oneIn(2)) {
            for (Server other : world.servers()) {
                if (other != server) {
                    other.crash();
                    nemesis.later(rng.between(Nanos.seconds(2), Nanos.seconds(6)), other::start);
                }
            }
        }
    }

    private boolean mayReplace(Server server, ModelDevice image) {
        return image.device().equals(server.device().device())
                && !registered(server).equals(DeviceGeneration.NONE)
                && server.device().generation().own().equals(registered(server))
                && nemesis.mayLoseDevice(server);
    }

    private DeviceGeneration registered(Server server) {
        return world.metadata().generation(server.device().device());
    }

    /**
     * Whether the image is outside the window in which a rollback goes unnoticed: every coordinator
     * that can still serve knows of flushes that its in-sync mirrors lack.
     */
    private boolean flushesRevealIt(Server server, ModelDevice image) {
        if (!world.coordinatorEpochs().stream().allMatch(world::current)
                || world.servers().stream()
                        .anyMatch(s -> s.process().filter(ServerProcess::frozen).isPresent())) {
            return false;
        }
        for (ExtentRow row : world.rows()) {
            boolean served =
                    world.coordinatorEpochs(world.volume(row.volume())).stream()
                            .anyMatch(t ->
                                    t.coordinator().status().stream()
                                            .allMatch(VolumeCoordinator.ExtentStatus::active));
            for (MirrorId mirror : row.mirrors()) {
                boolean unnoticed =
                        image.mirror(mirror)
                                .filter(m ->
                                        !served
                                                || !Rollback.lacksFlushedData(
                                                        m.last(), m.stale(), row.flushed()))
                                .isPresent();
                if (unnoticed && world.location(mirror).server().equals(server.id())) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Clones a running server now; the clone boots later, at another address. */
    void duplicate(Server server) {
        ModelDevice image = server.device().image();
        if (rng.oneIn(2)) {
            server.cutFromMetadata(true);
            nemesis.later(Nanos.seconds(5), () -> server.cutFromMetadata(false));
        }
        nemesis.later(
                rng.between(Nanos.millis(100), Nanos.seconds(5)), () -> bootClone(server, image));
    }

    /**
     * A clone that is admitted takes the machine's place: the original stops when it is refused.
     */
    private void bootClone(Server server, ModelDevice image) {
        if (world.metadata().isDown() || !mayReplace(server, image)) {
            return;
        }
        ServerRow before = world.metadata().tables().servers().get(server.id()).orElseThrow();
        if (!before.peerAddress().equals(server.address())) {
            return; // the last clone has not moved to the machine's address yet
        }
        Command.RegisterServer original =
                server.registration(before.nonce(), server.address(), registered(server));
        image.generation(image.generation().next(registered(server), rng.nextLong()));
        HostPort elsewhere = new HostPort("127.0.0.2", server.address().port());
        if (!admitted(server.registration(rng.nextLong(), elsewhere, image.generation().own()))) {
            return;
        }
        if (before.state() == ServerState.ALIVE) {
            throw new Violation(ONE_PROCESS, "a cloned machine replaced the live " + server);
        }
        world.metadata()
                .own(
                        new Command.ExpireServer(
                                server.id(),
                                world.metadata()
                                        .tables()
                                        .servers()
                                        .get(server.id())
                                        .orElseThrow()
                                        .nonce()));
        if (admitted(original)) {
            throw new Violation(ONE_PROCESS, "the replaced " + server + " took its place back");
        }
        boot(server, image, false);
    }

    private boolean admitted(Command.RegisterServer command) {
        Answer answer = world.metadata().catalog().submit(world.injector().registers(command));
        world.trace().add("metadata", command + ": " + answer);
        return answer instanceof Answer.Registered;
    }
}
