package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.ArrayList;
import java.util.List;

/**
 * Damages old versions in one run in 8, drains the servers that hold the good copies, raises and
 * lowers the number of mirrors, and scrubs the devices. Nothing but the code under test repairs the
 * damage. It has its own random source, so it does not affect other runs.
 */
final class VersionDamage {

    private static final long SALT = 0x524f54L;
    private static final long SCRUB_EVERY = Nanos.seconds(1);

    private record Version(int block, long seq) {}

    private final World world;
    private final SeededRandom rng;

    /** Whether the scrub waits for the end of the faults, so that moves meet the damage first. */
    private final boolean scrubsLate;

    /** Whether volumes get one more mirror for a while. */
    private final boolean changesMirrorCount;

    private boolean over;

    VersionDamage(World world) {
        this.world = world;
        this.rng = new SeededRandom(world.seed() ^ SALT);
        this.scrubsLate = !rng.oneIn(3);
        this.changesMirrorCount = rng.oneIn(2);
    }

    static boolean happensIn(long seed) {
        return Math.floorMod(seed, 8) == 3;
    }

    void begin() {
        if (happensIn(world.seed())) {
            act();
            scrub();
        }
    }

    /** Stops damaging, and restores the number of mirrors. The nemesis ends the drains. */
    void relent() {
        over = true;
        if (happensIn(world.seed())) {
            world.volumes().forEach(volume -> wantMirrors(volume.id(), world.setup().mirrors()));
        }
    }

    private void act() {
        if (over) {
            return;
        }
        ExtentRow row = rng.pick(world.rows());
        List<ModelMirror> members = world.trustedMembers(row.id());
        if (!members.isEmpty()) {
            ModelMirror good = rng.oneIn(2) ? members.getLast() : rng.pick(members);
            damageOthers(good, members);
            if (row.retiring().isEmpty() && rng.oneIn(8)) {
                drain(good);
            } else if (changesMirrorCount && rng.oneIn(12)) {
                int usual = world.setup().mirrors();
                wantMirrors(row.volume(), members.size() > usual ? usual : usual + 1);
            }
        }
        world.eventQueue().after(rng.between(Nanos.millis(10), Nanos.millis(300)), this::act);
    }

    /** Damages some or all other copies of an old version that one member can read. */
    private void damageOthers(ModelMirror good, List<ModelMirror> members) {
        List<Version> candidates = new ArrayList<>();
        for (int block = 0; block < good.blocks(); block++) {
            for (StoredBlock old : good.cell(block).oldVersions(good.cuts())) {
                if (old.hasData() && !old.rotten()) {
                    candidates.add(new Version(block, old.seq()));
                }
            }
        }
        if (candidates.isEmpty()) {
            return;
        }
        Version version = rng.pick(candidates);
        for (ModelMirror victim : members) {
            if (victim != good
                    && victim.cell(version.block).seq() > version.seq
                    && victim.canRead(version.block, version.seq)
                    && !rng.oneIn(4)) {
                world.trace().add("damage", version + " of mirror " + victim.id());
                victim.rotVersion(version.block, version.seq);
                world.watch().damaged(victim, version.block);
            }
        }
    }

    private void wantMirrors(VolumeId volume, int count) {
        VolumePolicy now = world.metadata().tables().volumes().get(volume).orElseThrow().policy();
        if (count != now.mirrors() && count <= world.servers().size()) {
            // The checkers expect the setup's minimum of copies, which a default could exceed.
            VolumePolicy next =
                    now.withMirrors(count).withMinCopies(Math.min(count, now.minCopies()));
            world.metadata().own(new Command.ConfigureVolume(volume, now, next));
        }
    }

    private void drain(ModelMirror mirror) {
        Server server = world.serverOf(mirror.id());
        world.metadata().own(new Command.DrainServer(server.id(), true));
        world.eventQueue()
                .after(
                        rng.between(Nanos.millis(200), Nanos.seconds(4)),
                        () -> {
                            if (!over) {
                                world.metadata().own(new Command.DrainServer(server.id(), false));
                            }
                        });
    }

    private void scrub() {
        if (over || !scrubsLate) {
            for (Server server : world.servers()) {
                server.process().ifPresent(process -> process.run(() -> scrub(process)));
            }
        }
        world.eventQueue().after(SCRUB_EVERY, this::scrub);
    }

    private void scrub(ServerProcess process) {
        for (ModelMirror mirror : List.copyOf(process.server().device().mirrors())) {
            for (int page = 0; page < mirror.blocks() / Blocks.PER_PAGE; page++) {
                if (mirror.verify(page) instanceof StoreAnswer.Corrupt found) {
                    process.scrubbed(mirror.id(), found);
                }
            }
        }
    }
}
