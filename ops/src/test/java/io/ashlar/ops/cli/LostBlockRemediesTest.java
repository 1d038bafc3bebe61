package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Servers report bad blocks, and the test carries out the advice on those that are lost. */
public class LostBlockRemediesTest extends Remedies {

    private static final long CURRENT = DamagedPage.CURRENT;

    private void damage(int mirror, long mask, long afterSeq, long throughSeq) {
        MirrorId id = site.view("db").extents().getFirst().mirrors().get(mirror);
        site.change(
                site.holder("db", mirror),
                server ->
                        server.damaged.add(
                                new DamagedPage(id, 1, List.of(mask), afterSeq, throughSeq)));
    }

    private long snapshot(String name) {
        ashlar("snapshot create db@" + name);
        return site.view("db").snapshots().getLast().cuts().getFirst().seq();
    }

    @Test
    @Covers(faults = VolumeFault.Kind.UNREADABLE_BLOCK, problems = ProblemKind.UNREADABLE)
    void aBlockIsLostOnlyIfNoReachableMirrorCanReadIt() {
        create("db", 2);
        damage(0, 0b0110, 0, CURRENT);
        damage(1, 0b1000, 0, CURRENT);
        assertReadableButDegraded();

        site.stop(site.holder("db", 1));
        finding("status", "can read 8KiB at offset 1052672")
                .perform("bring back", _ -> site.start(site.holder("db", 1)))
                .assertGone();

        damage(1, 0b0100, 0, CURRENT);
        assertContains(ashlar("volume list"), "read errors");
        finding("explain db", "can read 4KiB at offset 1056768")
                .perform("overwrite", _ -> site.changeAll(server -> server.damaged.clear()))
                .assertGone();
        assertHealthy();
    }

    @Test
    void differentVersionsOfABlockMayBeBadOnDifferentMirrors() {
        create("db", 2);
        long seq = snapshot("s");
        damage(0, 1, 0, seq);
        damage(1, 1, seq, CURRENT);
        assertReadableButDegraded();
    }

    private void assertReadableButDegraded() {
        assertContains(ashlar("volume list"), "degraded 1/2");
        assertEquals(Verdict.YES, condition("db").readable());
        assertEquals(0, condition("db").tolerance().orElseThrow().reads());
    }

    private VolumeCondition condition(String volume) {
        Query query = new Query.ShowConditions(List.of(site.view(volume).volume().id()));
        return ((Answer.Conditions) site.ask(query)).conditions().getFirst();
    }

    @Test
    @Covers(faults = VolumeFault.Kind.MIRROR_DAMAGED, causes = "Damaged")
    void aMirrorWithBadBlocksIsNoWholeCopyUntilItIsRepaired() {
        create("db", 2);
        damage(0, 1, 0, snapshot("s"));
        ashlar("snapshot clone db@s vm");

        assertReadableButDegraded();
        assertEquals(0, condition("vm").tolerance().orElseThrow().reads());
        assertContains(ashlar("status"), "bad blocks, which are being repaired");
        finding("explain db", "has bad blocks")
                .perform("check the disk", _ -> site.changeAll(server -> server.damaged.clear()))
                .assertGone();
        assertHealthy();
    }

    @Test
    void aMirrorWithBadBlocksIsNoSpareCopyForMaintenance() {
        create("db", 3);
        damage(0, 1, 0, CURRENT);

        assertContains(
                ashlar(1, "server maintenance enter " + site.holder("db", 1)), "has bad blocks");
    }

    @Test
    void aBlockThatIsBadOnAllMirrorsLeavesThemEqualCopies() {
        create("db", 2);
        damage(0, 1, 0, CURRENT);
        damage(1, 1, 0, CURRENT);
        assertEquals(2, condition("db").usable());
    }

    @Test
    @Covers(faults = VolumeFault.Kind.SNAPSHOT_DAMAGED)
    void aDamagedSnapshotIsDeleted() {
        create("db", 1);
        damage(0, 1, 0, snapshot("s"));
        assertContains(ashlar("volume list"), "healthy");
        finding("status", "of its snapshot s")
                .perform("delete the damaged", _ -> ashlar("snapshot delete db@s"))
                .assertGone();
        assertHealthy();
    }

    @Test
    @Covers(faults = VolumeFault.Kind.PARENT_DAMAGED)
    void aCloneOfACloneIsAffectedUntilItIsFlattened() {
        create("db", 1);
        damage(0, 1, 0, snapshot("s"));
        ashlar("snapshot clone db@s child");
        ashlar("snapshot create child@t");
        ashlar("snapshot clone child@t vm");
        assertContains(ashlar("volume list"), "parent damaged");
        assertContains(ashlar("status"), "volume 'vm' has damaged data");
        finding("explain vm", "of snapshot db@s").run("volume flatten").assertGone();
    }
}
