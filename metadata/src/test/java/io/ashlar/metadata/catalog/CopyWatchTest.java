package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.cuts;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.periodic.CopyWatch;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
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
class CopyWatchTest {

    private static final long LIMIT = StalledCopy.LIMIT.toNanos();
    private static final MirrorId STALE = new MirrorId(2);

    private final Catalog catalog = Cluster.catalog(3);
    private final CopyWatch watch = new CopyWatch();
    private final Map<ServerId, ServerReport> reports =
            new HashMap<>(Cluster.able(catalog.tables()));
    private final VolumeRow volume = view(catalog.submit(createVolume("db", GIB, 2))).volume();

    @BeforeEach
    void coordinate() {
        for (int n = 1; n <= 3; n++) {
            catalog.ask(new Query.Heartbeat(server(n), 1, ABLE));
        }
        catalog.submit(new Command.AcquireLease(volume.id(), holder(1, 1), false));
    }

    private void setInSync(MirrorId mirror, boolean inSync) {
        ExtentRow row = catalog.tables().extents().get(volume.extents().getFirst()).orElseThrow();
        Command.MemberChange change =
                inSync
                        ? new Command.AddMember(row.id(), 1, row.setVersion(), mirror)
                        : new Command.RemoveMember(row.id(), 1, row.setVersion(), mirror);
        catalog.submit(new Command.ChangeMembers(List.of(change)));
    }

    private List<String> stalledAt(long now) {
        watch.poll(catalog.tables(), new Observed(reports, Set.of(), Map.of()), now);
        return Reader.problems(
                        catalog.tables(), new Observed(watch.addTo(reports), Set.of(), Map.of()))
                .stream()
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
                        ServerReport.ABILITIES,
                        Set.of()));
    }

    @Test
    void aResyncWithoutProgressIsReportedUntilTheAdviceIsFollowed() {
        setInSync(STALE, false);
        reportCopying("db", 0);
        assertEquals(List.of(), stalledAt(0));
        assertEquals(List.of(), stalledAt(LIMIT));
        String message = stalledAt(LIMIT + 1).getFirst();

        String drained = message.replaceAll(".*'ashlar server drain (.*)'", "$1");
        assertEquals(
                new Answer.Done(),
                catalog.submit(new Command.DrainServer(new ServerId(drained), true)));
        new Repairs().due(catalog.tables(), LIMIT + 1).forEach(catalog::submit);

        assertEquals(List.of(), stalledAt(LIMIT + 2));
        setInSync(new MirrorId(3), true);
        assertEquals(List.of(), stalledAt(3 * LIMIT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"db", "other"})
    void aCopyThatIsSlowOrWaitsForItsTurnHasNotStalled(String advancing) {
        setInSync(STALE, false);
        reportCopying(advancing, 1);
        stalledAt(0);
        assertEquals(List.of(), stalledAt(2 * LIMIT));

        reportCopying(advancing, 0);
        assertEquals(List.of(), stalledAt(3 * LIMIT));
        assertEquals(1, stalledAt(3 * LIMIT + 1).size());
    }

    @Test
    void theTimeWhileTheTargetIsDownDoesNotCount() {
        setInSync(STALE, false);
        catalog.submit(new Command.ExpireServer(server(2), 1));
        stalledAt(0);
        assertEquals(List.of(), stalledAt(2 * LIMIT));

        catalog.submit(new Command.ReturnServer(server(2), 1));
        assertEquals(List.of(), stalledAt(3 * LIMIT));
    }

    @Test
    void aCopyThatWaitsForSpaceHasNotStalled() {
        setInSync(STALE, false);
        SpaceDemand demand =
                new SpaceDemand(List.of(), List.of(new SpaceDemand.RefusedCopy(STALE, false)));
        reports.put(server(2), ABLE.withLoad(ServerLoad.NONE.withDemand(demand)));
        stalledAt(0);

        assertEquals(List.of(), stalledAt(2 * LIMIT));
    }

    @Test
    void everyExtentIsExaminedAlthoughAPassIsBounded() {
        VolumeRow large =
                view(catalog.submit(
                                new Command.CreateVolume(
                                        new UUID(1, 1),
                                        "large",
                                        300L << 24,
                                        1L << 24,
                                        new VolumePolicy(2, 1))))
                        .volume();
        catalog.submit(new Command.AcquireLease(large.id(), holder(1, 1), false));
        for (ExtentId id : large.extents()) {
            ExtentRow row = catalog.tables().extents().get(id).orElseThrow();
            catalog.submit(
                    Cluster.changeMembers(
                            new Command.RemoveMember(
                                    id, 1, row.setVersion(), row.mirrors().getLast())));
        }
        stalledAt(0);
        stalledAt(0);
        for (ExtentId id : large.extents().subList(0, 299)) {
            ExtentRow row = catalog.tables().extents().get(id).orElseThrow();
            catalog.submit(
                    Cluster.changeMembers(
                            new Command.AddMember(
                                    id, 1, row.setVersion(), row.mirrors().getLast())));
        }
        stalledAt(0);

        assertEquals(1, stalledAt(LIMIT + 1).size());
    }

    @Test
    void aFlattenWithoutACoordinatorIsReportedUntilItAdvances() {
        Command plan = Cluster.planSnapshot(new UUID(1, 1), "db", "monday", 0);
        SnapshotRow snapshot = ((Answer.Snapshots) catalog.submit(plan)).snapshots().getFirst();
        catalog.submit(
                new Command.SnapshotTaken(volume.id(), snapshot.id(), 1, cuts(volume, 1, 7)));
        Command clone =
                new Command.CloneSnapshot(
                        new UUID(1, 2), "db", "monday", "test", 0, new VolumePolicy(3, 1));
        catalog.submit(new Command.FlattenVolume(view(catalog.submit(clone)).volume().id()));
        stalledAt(0);

        String message = stalledAt(LIMIT + 1).getFirst();
        assertTrue(message.startsWith("the flatten of volume 'test' has not advanced"), message);
        reportCopying("test", 1);
        assertEquals(List.of(), stalledAt(LIMIT + 2));
    }
}
