package io.ashlar.ops.process;

import static io.ashlar.ops.process.FilledCluster.LIMIT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.replication.ReplicationGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The operations that copy or rewrite a volume. Each must succeed, unless its name says that it has
 * no room. Each leaves a {@link FilledCluster} as it found it.
 */
enum CopyOperation {
    RESTORE_DELETED,
    RESTORE_IN_PLACE,
    RESTORE_WITHOUT_ROOM,
    RESTORE_INSTANTLY,
    RESTORE_INSTANTLY_WITHOUT_ROOM,
    IMPORT,
    IMPORT_LIVE,
    IMPORT_WITHOUT_ROOM,
    REVERT,
    REVERT_WITHOUT_ROOM,
    FINISH,
    UNDO,
    CLONE,
    FLATTEN,
    DRILL,
    MOVE,
    DRAIN_SERVER,
    DRAIN_DEVICE,
    ADD_MIRROR_AND_REPAIR,
    REPLICATE;

    private static final String OVERWRITE = "backup restore db --overwrite --force";

    /** Returns the commands that this operation tests. */
    List<String> commands() {
        return switch (this) {
            case RESTORE_DELETED,
                    RESTORE_IN_PLACE,
                    RESTORE_WITHOUT_ROOM,
                    RESTORE_INSTANTLY,
                    RESTORE_INSTANTLY_WITHOUT_ROOM ->
                    List.of("backup restore");
            case IMPORT, IMPORT_LIVE, IMPORT_WITHOUT_ROOM -> List.of("volume import");
            case REVERT, REVERT_WITHOUT_ROOM -> List.of("snapshot revert");
            case FINISH -> List.of("rewrite finish");
            case UNDO -> List.of("rewrite undo");
            case CLONE -> List.of("volume clone");
            case FLATTEN -> List.of("snapshot clone", "volume flatten");
            case DRILL -> List.of("backup drill");
            case MOVE -> List.of("mirror move");
            case DRAIN_SERVER -> List.of("server drain");
            case DRAIN_DEVICE -> List.of("device drain");
            case ADD_MIRROR_AND_REPAIR -> List.of("volume set");
            case REPLICATE -> List.of("replication create", "replication test");
        };
    }

    void run(FilledCluster site) throws IOException {
        switch (this) {
            case RESTORE_DELETED -> restoreDeleted(site);
            case RESTORE_IN_PLACE -> restoreInPlace(site);
            case RESTORE_WITHOUT_ROOM -> site.assertRefused(OVERWRITE + site.store());
            case RESTORE_INSTANTLY -> restoreInstantly(site);
            case RESTORE_INSTANTLY_WITHOUT_ROOM -> restoreInstantlyWithoutRoom(site);
            case IMPORT -> importImages(site);
            case IMPORT_LIVE -> importLive(site);
            case IMPORT_WITHOUT_ROOM ->
                    site.assertRefused("volume import db --force " + site.image(site.end(), 0));
            case REVERT -> revert(site);
            case REVERT_WITHOUT_ROOM -> revertWithoutRoom(site);
            case FINISH -> finish(site);
            case UNDO -> undo(site);
            case CLONE -> cloneVolume(site);
            case FLATTEN -> flatten(site);
            case DRILL -> drill(site);
            case MOVE -> moveAway(site, "db");
            case DRAIN_SERVER -> drain(site, "server", site.serverOf("db"));
            case DRAIN_DEVICE -> drainDevice(site);
            case ADD_MIRROR_AND_REPAIR -> addMirrorAndRepair(site);
            case REPLICATE -> replicate(site);
        }
    }

    private static void restoreDeleted(FilledCluster site) {
        site.delete("db");
        site.run("backup restore db --mirrors 1" + site.store() + site.masterKey());
    }

    private static void restoreInPlace(FilledCluster site) {
        site.discardLast(1);
        site.run(OVERWRITE + " --no-snapshot" + site.store());
    }

    private static void restoreInstantly(FilledCluster site) {
        site.delete("db");
        site.run("backup restore db --instant --mirrors 1" + site.store() + site.masterKey());
        site.run("source wait db");
    }

    /** One of the mirrors would lie beside that of "db". */
    private static void restoreInstantlyWithoutRoom(FilledCluster site) {
        String line =
                "backup restore db --to copy --instant --mirrors "
                        + site.servers().size()
                        + site.store()
                        + site.masterKey();
        String said = site.cluster().ashlarFails(line.split(" ", -1));
        assertTrue(said.contains("there is no room"), said);
        site.cluster().ashlarFails("volume", "show", "copy");
    }

    private static void importLive(FilledCluster site) throws IOException {
        try (QemuNbd export = new QemuNbd(qcow2(site), "qcow2", site.file("nbd.sock"))) {
            site.delete("db");
            site.run(
                    "volume import db --live --mirrors 1 " + export.address() + site.dataOptions());
            site.run("source wait db");
        }
    }

    private static void importImages(FilledCluster site) throws IOException {
        Path lower = site.image(site.end(), 0);
        site.run("volume import db --force --no-snapshot " + lower);
        site.assertContent("db", at -> site.content(at, 0));
        site.run("volume import db --force --no-snapshot " + qcow2(site));
    }

    /** Returns an image of "db" with holes in place of its zeros. */
    private static Path qcow2(FilledCluster site) throws IOException {
        Path raw = site.image(site.end(), site.start());
        Path qcow2 = site.file("image.qcow2");
        Program.run(LIMIT, "qemu-img", "convert", "-O", "qcow2", raw.toString(), qcow2.toString());
        return qcow2;
    }

    private static void revert(FilledCluster site) {
        site.run("snapshot create db@whole");
        site.discardLast(site.mebibytes() / 6);
        site.run("snapshot revert db@whole --yes --force --delete-previous");
        site.run("snapshot delete db@whole --yes");
    }

    private static void revertWithoutRoom(FilledCluster site) {
        site.run("snapshot create db@whole");
        site.discardLast(site.mebibytes());
        site.assertRefused("snapshot revert db@whole --yes --force");
        site.assertContent("db", _ -> new byte[SpaceData.MIB]);
        site.run("snapshot delete db@whole --yes");
        site.awaitFilled(0);
        site.write(site.start(), site.end());
    }

    private static void finish(FilledCluster site) {
        site.discardLast(1);
        interrupt(site, OVERWRITE + " --no-snapshot" + site.store());
        site.run("rewrite finish db --force");
    }

    private static void undo(FilledCluster site) throws IOException {
        Path part = site.image(site.start() + site.mebibytes() / 7, site.start() + 1);
        interrupt(site, "volume import db --force " + part);
        site.run("rewrite undo db --force");
    }

    private static void cloneVolume(FilledCluster site) {
        site.run("volume clone db copy");
        site.assertContent("copy");
        site.delete("copy");
    }

    private static void flatten(FilledCluster site) {
        site.run("snapshot create db@parent");
        site.run("snapshot clone db@parent copy");
        if (site.serverOf("copy").equals(site.serverOf("db"))) {
            moveAway(site, "copy");
        }
        site.run("volume flatten copy");
        site.run("snapshot delete db@parent --yes");
        site.assertContent("copy");
        site.delete("copy");
    }

    private static void drill(FilledCluster site) {
        site.run("backup schedule db --every 52w" + site.store());
        site.run("backup run db");
        site.run("backup drill db");
        site.run("backup unschedule db");
    }

    private static void drainDevice(FilledCluster site) {
        String server = site.serverOf("db");
        drain(site, "device", server + " " + site.cluster().device(server));
    }

    private static void addMirrorAndRepair(FilledCluster site) {
        site.setMirrors("db", 2);
        site.awaitFilled(2);
        String lost = site.serverOf("db");
        site.cluster().kill(lost);
        site.run("settings --repair-after 1");
        site.awaitMirrors("db", 2, server -> !server.equals(lost));
        site.run("settings --repair-after 600");
        site.cluster().restart(lost);
        site.cluster().awaitInSync("neighbour", LIMIT);
        site.setMirrors("db", 1);
    }

    private static void replicate(FilledCluster site) throws IOException {
        try (FilledCluster replica =
                        new FilledCluster(
                                "space-replica",
                                1,
                                Files.createTempDirectory(site.file(""), "replica"));
                Neighbour neighbour = new Neighbour(replica.cluster(), replica.servers());
                Program _ = site.cluster().startApi()) {
            String created = site.run("token create b --role replication --remote b --json");
            Path token =
                    Files.writeString(
                            replica.file("token"),
                            LocalCluster.json(created).get("secret").asString());
            site.run("replication create shop db --remote b --every 1h");
            replica.run(
                    "remote add a --url https://"
                            + site.cluster().api()
                            + " --ca-file "
                            + site.cluster().memberDirectory().resolve("ca.pem")
                            + " --token-file "
                            + token
                            + site.masterKey());
            ReplicationGroups groups = new ReplicationGroups(replica.cluster().metadata());
            Await.until(
                    "the replica has a point",
                    LIMIT,
                    () -> groups.find("shop"),
                    found ->
                            found.filter(group -> !group.view().state().points().isEmpty())
                                    .isPresent());
            replica.run("replication test shop --suffix=-copy");
            replica.assertContent("db-copy", at -> site.content(at, site.start()));
            neighbour.assertUnharmed();
        }
        site.run("replication delete shop");
        site.run("token revoke b");
    }

    /** Kills a rewrite once it may have changed the volume. */
    private static void interrupt(FilledCluster site, String line) {
        site.run("volume set db --bandwidth 8MiB --burst 0");
        try (Program command = site.cluster().daemon(line.split(" ", -1))) {
            Await.until(
                    "writing has begun",
                    LIMIT,
                    site::rewrites,
                    rows -> rows.stream().anyMatch(row -> row.progress().mixed()));
            command.kill();
        }
        site.run("volume set db --bandwidth 0");
    }

    private static void moveAway(FilledCluster site, String volume) {
        site.run(
                "mirror move %s --from %s --to %s --wait"
                        .formatted(volume, site.serverOf(volume), site.emptyServer()));
    }

    private static void drain(FilledCluster site, String kind, String name) {
        String drained = site.serverOf("db");
        site.setMirrors("neighbour", site.servers().size() - 1);
        site.run(kind + " drain " + name);
        site.awaitMirrors("db", 1, server -> !server.equals(drained));
        site.run(kind + " undrain " + name);
        site.setMirrors("neighbour", site.servers().size());
    }
}
