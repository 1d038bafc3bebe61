package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.cloneSnapshot;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.observed;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.periodic.CopyWatch;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.StalledCopy;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a volume with mirrors on servers 1 and 2 of three. Server 1 coordinates it. */
class CopyWatchTest extends CatalogFixture {

    private static final long LIMIT = StalledCopy.LIMIT.toNanos();
    private static final MirrorId STALE = new MirrorId(2);

    private final CopyWatch watch = new CopyWatch();
    private final Map<ServerId, ServerReport> reports = new HashMap<>();
    private VolumeRow volume;

    @BeforeEach
    void coordinate() {
        startServers(3);
        reports.putAll(Cluster.able(tables));
        volume = addVolume("db", GIB, 2).volume();
        catalog.submit(acquireLease(volume.id(), 1));
    }

    private List<String> stalledAt(long now) {
        watch.poll(tables, observed(reports), now);
        LeaderView.Findings found =
                new LeaderView.Findings(
                        Impairments.NONE, watch.stalled(), List.of(), LeaderView.Scanned.NONE);
        return Reader.problems(tables, observed(reports).with(found)).stream()
                .filter(problem -> problem.kind().equals(ProblemKind.COPY_STALLED.id()))
                .map(Problem::message)
                .toList();
    }

    private void reportCopying(String name, long bytesPerSecond) {
        List<ServerReport.VolumeUse> use =
                List.of(new ServerReport.VolumeUse(name, 0, 0, 0, 0, 0, bytesPerSecond, GIB));
        reports.put(
                server(1),
                new ServerReport(
                        "",
                        List.of(),
                        List.of(),
                        List.of(),
                        use,
                        ServerReport.LEVEL,
                        Set.of(),
                        ServerLoad.NONE));
    }

    @Test
    void theCopyOfASourceIsStalledOnlyWhileItsRunnerCopiesNothing() {
        accepted(new Command.RegisterRunner(1, "runner"));
        UUID id = new UUID(1, 1);
        RewriteSource export =
                new RewriteSource(RewriteSource.Kind.IMPORT, "nbd://host", "", GIB, "", "", false);
        Command creation =
                new Command.CreateFromSource(
                        new Command.CreateVolume(id, "vm", GIB, 0, new VolumePolicy(2, 1)),
                        id,
                        export,
                        List.of(GIB),
                        List.of(GIB),
                        SourceProgress.initial(List.of()));
        VolumeId vm =
                assertInstanceOf(Answer.Volume.class, accepted(creation)).view().volume().id();
        accepted(acquireLease(vm, 1));
        SourceRow.Claim claim = new SourceRow.Claim(1, id);
        accepted(new Command.ClaimSource(vm, 0, claim));

        for (long pass = 1; pass <= 3; pass++) {
            accepted(
                    new Command.ReportSource(
                            vm,
                            claim,
                            new SourceProgress(true, "", 0, List.of(), pass, List.of())));
            assertEquals(List.of(), stalledAt(pass * LIMIT));
        }
        assertEquals(1, stalledAt(5 * LIMIT).size());
    }

    @Test
    void aResyncWithoutProgressIsReportedUntilTheAdviceIsFollowed() {
        removeMember(STALE);
        reportCopying("db", 0);
        assertEquals(List.of(), stalledAt(0));
        assertEquals(List.of(), stalledAt(LIMIT));
        String message = stalledAt(LIMIT + 1).getFirst();

        String drained = message.replaceAll(".*'ashlar server drain (.*)'", "$1");
        done(new Command.DrainServer(new ServerId(drained), true));
        new Repairs().due(tables, LeaderView.NOTHING, LIMIT + 1).forEach(catalog::submit);

        assertEquals(List.of(), stalledAt(LIMIT + 2));
        addMember(new MirrorId(3));
        assertEquals(List.of(), stalledAt(3 * LIMIT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"db", "other"})
    void aCopyThatIsSlowOrWaitsForItsTurnHasNotStalled(String advancing) {
        removeMember(STALE);
        reportCopying(advancing, 1);
        stalledAt(0);
        assertEquals(List.of(), stalledAt(2 * LIMIT));

        reportCopying(advancing, 0);
        assertEquals(List.of(), stalledAt(3 * LIMIT));
        assertEquals(1, stalledAt(3 * LIMIT + 1).size());
    }

    @Test
    void aMirrorOnASlowDeviceMayStayOutOfSyncOnlyBesideTwoCopies() {
        removeMember(STALE);
        done(new Command.SetDeviceSlow(tables.locations().require(STALE).device(), true, ""));
        stalledAt(0);
        assertEquals(1, stalledAt(2 * LIMIT).size());

        accepted(new Command.ConfigureVolume(volume.id(), volume.policy(), new VolumePolicy(3, 1)));
        new Repairs().due(tables, LeaderView.NOTHING, 2 * LIMIT).forEach(catalog::submit);
        addMember(new MirrorId(3));
        stalledAt(2 * LIMIT);
        assertEquals(List.of(), stalledAt(4 * LIMIT));
    }

    @Test
    void theTimeWhileTheTargetIsDownDoesNotCount() {
        removeMember(STALE);
        expire(2);
        stalledAt(0);
        assertEquals(List.of(), stalledAt(2 * LIMIT));

        revive(2);
        assertEquals(List.of(), stalledAt(3 * LIMIT));
    }

    @Test
    void aCopyThatWaitsForSpaceHasNotStalled() {
        removeMember(STALE);
        SpaceDemand demand =
                new SpaceDemand(List.of(), List.of(new SpaceDemand.RefusedCopy(STALE, false)));
        reports.put(server(2), ABLE.withLoad(ServerLoad.NONE.withDemand(demand)));
        stalledAt(0);

        assertEquals(List.of(), stalledAt(2 * LIMIT));
    }

    @Test
    void everyExtentIsExaminedAlthoughAPassIsBounded() {
        VolumeRow large =
                volumeAfter(createVolume("large", 300L << 24, 1L << 24, new VolumePolicy(2, 1)));
        catalog.submit(acquireLease(large.id(), 1));
        for (ExtentId id : large.extents()) {
            removeMember(row(id).mirrors().getLast());
        }
        stalledAt(0);
        stalledAt(0);
        for (ExtentId id : large.extents().subList(0, 299)) {
            addMember(row(id).mirrors().getLast());
        }
        stalledAt(0);

        assertEquals(1, stalledAt(LIMIT + 1).size());
    }

    @Test
    void aFlattenWithoutACoordinatorIsReportedUntilItAdvances() {
        takeAt(plannedSnapshot("db", "monday"), 7);
        Command clone = cloneSnapshot("db", "monday", "test", 3);
        catalog.submit(new Command.FlattenVolume(volumeAfter(clone).id()));
        stalledAt(0);

        String message = stalledAt(LIMIT + 1).getFirst();
        assertTrue(message.startsWith("the flatten of volume 'test' has not advanced"), message);
        reportCopying("test", 1);
        assertEquals(List.of(), stalledAt(LIMIT + 2));
    }
}
