package io.ashlar.ops.cli;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static io.ashlar.ops.testing.MemoryCluster.deviceId;
import static io.ashlar.ops.testing.MemoryCluster.spaceReport;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Follows "Name a deleted parent" in operate/recovery.md, against an in-memory metadata group. */
class DeletedParentCliTest extends CommandRunner {

    private static final VolumePolicy ONE_MIRROR = new VolumePolicy(1, 1);

    private final MemoryCluster catalog = new MemoryCluster(() -> 0);
    private VolumeView parent;

    @BeforeEach
    void deleteAParent() {
        connectTo(catalog);
        register(1);
        parent = deletedParent("vm");
    }

    private void register(int n) {
        catalog.register(n, "s" + n, "zone", device(n, "/disk", 1L << 40));
        ServerReport report = spaceReport("", n, 0, 1L << 40);
        catalog.heartbeat(n, report.withLevel(ServerReport.LEVEL));
    }

    private VolumeView reread(VolumeView view) {
        return catalog.ask(new Query.ReadVolume(view.volume().id()), Answer.Volume.class).view();
    }

    /** Creates the volume "base" and two clones of it, and deletes it. */
    private VolumeView deletedParent(String clones) {
        VolumeView base = catalog.create("base", 1);
        catalog.takeSnapshot("base", "v1");
        for (String clone : List.of(clones + "1", clones + "2")) {
            catalog.accept(
                    new Command.CloneSnapshot(
                            UUID.randomUUID(), "base", "v1", clone, 0, ONE_MIRROR));
        }
        catalog.accept(new Command.DeleteVolume("base", true, true));
        return base;
    }

    private void rollBack(VolumeView view) {
        ExtentRow row = view.extents().getFirst();
        InSyncMirror mirror =
                new InSyncMirror(
                        row.mirrors().getFirst(), row.volume(), row.setVersion(), row.flushed());
        catalog.accept(
                new Command.ReportRollback(catalog.process(1), deviceId(1), List.of(mirror)));
    }

    private void prints(String expected, int exitCode, String line) {
        assertContains(ashlar(exitCode, line), expected);
    }

    @Test
    void theNameThatListsPrintWorksAfterAnotherVolumeHasTakenTheOldOne() {
        catalog.create("base", 1);
        rollBack(parent);

        prints("base~1", 0, "volume list --deleted");
        prints("base~1", 0, "explain");
        prints("base~1", 0, "explain s1");
        prints("was rolled back", 0, "explain base~1");
        prints("s1", 0, "volume show base~1");
        prints("has no mirror 1", 1, "volume override base --mirror 1 --reason x --accept-loss");
        prints("no volume 'vm1~1'", 1, "volume override vm1~1 --mirror 1 --reason x");
        prints("volume base~1", 0, "volume override base~1 --mirror 1 --reason x --accept-loss");

        assertEquals(List.of(), reread(parent).extents().getFirst().rolledBack());
    }

    @Test
    void theOldNameWorksWhileOnlyOneDeletedVolumeHadIt() {
        prints("s1", 0, "volume show base --deleted");
        rollBack(parent);
        prints("volume base~1", 0, "volume override base --mirror 1 --reason x --accept-loss");

        VolumeView second = deletedParent("other");

        prints("use base~1 or base~" + second.volume().id().value(), 1, "explain base");
    }

    @Test
    void itsMirrorsCanBeMoved() {
        register(2);

        prints("base~1", 0, "mirror move base~1 --from s1 --to s2");

        assertTrue(reread(parent).extents().getFirst().move().isPresent());
    }
}
