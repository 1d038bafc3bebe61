package io.ashlar.ops.api.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.ops.cluster.Tokens;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.testing.SampleRewrites;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Sends every type of command and query with each kind of token, about another user's volume. */
class TokenClientTest {
    private static final String FOREIGN = "b-secret";

    private static final String REFUSED_QUERIES =
            """
            CompareSettings CopyTables Heartbeat ListHolds ListInSyncMirrors ListMirrors
            ListNeglected ListOverrideCandidates ListProtectedStores ListPublished ListRemotes
            ListReplanned ListRewrites ListTokens ListUnusedLeases NextDrill
            ReadStore ReportPaths ReportSizes RunnerHeartbeat SelectNeededMirrors ShowSpace
            ReadMasterKeys ListSecrets
            ListHostKeys ListReceivers ReportClients ShowAvoided ListSources NodeHeartbeat ShowNode
            ReportProblems ListStores AdmitClient ListFreezes
            """;

    private final MemoryCluster cluster = MemoryCluster.takingSnapshots();
    private final VolumeId foreign = cluster.create(FOREIGN, 3).volume().id();
    private final SampleRequests samples = new SampleRequests(FOREIGN, foreign);
    private final TokenClient admin = client("admin", Role.ADMIN, "");
    private final TokenClient viewer = client("viewer", Role.VIEWER, "");
    private final TokenClient tenant = client("tenant", Role.VOLUMES, "a-");
    private final TokenClient remote =
            client("remote", Role.REPLICATION, RemoteRow.tokenPrefix("dr"));

    private TokenClient client(String name, Role role, String prefix) {
        cluster.token(name, role, prefix, Quota.NONE);
        TokenRow token =
                new Tokens(cluster)
                        .list().tokens().stream()
                                .filter(row -> row.name().equals(name))
                                .findAny()
                                .orElseThrow();
        return new TokenClient(cluster, Optional.empty(), token, "");
    }

    private static boolean isDenied(Answer answer) {
        return answer instanceof Answer.Rejected why && why.code() == ErrorCode.DENIED;
    }

    private List<String> deniedQueries(Function<Query, Answer> client) {
        return samples.all(Query.class).stream()
                .filter(query -> isDenied(client.apply(query)))
                .map(query -> query.getClass().getSimpleName())
                .sorted()
                .toList();
    }

    @Test
    void everyQueryIsAllowedOrListedAsRefused() {
        assertEquals(
                Stream.of(REFUSED_QUERIES.strip().split("\\s+")).sorted().toList(),
                deniedQueries(admin::relay));
    }

    @Test
    void onlyRoutesGetTheAnswersThatHaveSecretsOrPaths() {
        List<String> more = new ArrayList<>(deniedQueries(admin::relay));
        more.removeAll(deniedQueries(admin::ask));
        assertEquals(
                List.of(
                        "CompareSettings",
                        "ListHostKeys",
                        "ListProtectedStores",
                        "ListRemotes",
                        "ListRewrites",
                        "ListSources",
                        "ListStores",
                        "ListTokens",
                        "ReadStore"),
                more);
    }

    @Test
    void aTenantReadsTheSettingsOfItsOwnReplicationGroup() {
        cluster.create("a-mine", 3);
        replicate("a-mine");

        assertTrue(
                tenant.ask(new Query.CompareSettings("a-mine")) instanceof Answer.ComparedSettings);
    }

    private void replicate(String volume) {
        cluster.accept(
                new Command.CreateReplication(
                        volume,
                        new UUID(5, 1),
                        "dr",
                        List.of(volume),
                        ReplicationSettings.DEFAULT,
                        false));
    }

    @Test
    void aTokenSeesNoOtherToken() {
        assertEquals(
                List.of("viewer"),
                new Tokens(viewer).list().tokens().stream().map(TokenRow::name).toList());
    }

    @Test
    void aTenantGetsNoFiguresOrEventsOfAnotherPrefix() {
        assertEquals(1, admin.capacity("b-", 3, "").volumes());
        for (String prefix : List.of("b-", "a", "")) {
            assertThrows(StorageException.class, () -> tenant.capacity(prefix, 3, ""), prefix);
        }
        assertTrue(admin.events(1, 100).toString().contains(FOREIGN));
        assertEquals(List.of(), tenant.events(1, 100).rows());
        assertEquals(List.of(), tenant.eventHistory(1, 100).rows());
        assertThrows(StorageException.class, () -> remote.events(1, 100));
    }

    @Test
    void aViewerMaySendNoQueryThatHasAnEffect() {
        List<String> more = new ArrayList<>(deniedQueries(viewer::ask));
        more.removeAll(deniedQueries(admin::ask));
        assertEquals(List.of("WantHandover", "WantReconnect"), more);
    }

    @Test
    void theTokenOfARemoteMaySendNoQuery() {
        assertEquals(samples.all(Query.class).size(), deniedQueries(remote::ask).size());
    }

    @Test
    void noQueryTellsATenantOfAnotherVolume() {
        cluster.snapshot(FOREIGN, "secret", 0);
        cluster.schedule(FOREIGN, "/secret", 0);
        cluster.report(1, List.of(new ServerReport.VolumeUse(FOREIGN, 1, 1, 1, 1, 1, 0, 0)));
        cluster.accept(new Command.CreateHostKey("nqn.secret", "b-", "a2V5"));
        replicate(FOREIGN);
        VolumeId restored = cluster.create(FOREIGN + "-2", 3).volume().id();
        cluster.accept(
                SampleRewrites.start(
                        restored,
                        SampleRewrites.restoreFrom(Path.of("/secret"), ""),
                        RewriteProgress.Undo.SNAPSHOT));
        int telling = 0;
        for (Query query : samples.all(Query.class)) {
            String seen = tenant.ask(query).toString();
            assertFalse(seen.contains("secret"), query + ": " + seen);
            telling += admin.ask(query).toString().contains("secret") ? 1 : 0;
        }
        assertTrue(telling >= 8, "only " + telling + " queries find the volume");
    }

    @Test
    void aVolumeThatLeavesThePrefixDuringARequestIsNotFound() {
        Query read = new Query.ReadVolume(cluster.create("a-mine", 3).volume().id());
        assertTrue(tenant.ask(read) instanceof Answer.Volume);

        cluster.submit(new Command.RenameVolume("a-mine", "b-theirs", false), Answer.Volume.class);

        assertTrue(
                tenant.ask(read) instanceof Answer.Rejected why
                        && why.code() == ErrorCode.NOT_FOUND);
    }

    @Test
    void noAnswerTellsATenantTheFormerNameOfItsVolume() {
        cluster.markOutOfSync(
                cluster.volume(FOREIGN),
                cluster.volume(FOREIGN).extents().getFirst().mirrors().getLast(),
                1);
        cluster.submit(new Command.RenameVolume(FOREIGN, "a-mine", false), Answer.Volume.class);
        assertEquals(List.of(FOREIGN), admin.volume("a-mine").volume().formerNames());

        Command label = new Command.SetLabels("a-mine", Map.of("k", "v"), Set.of());
        assertEquals(List.of(), tenant.volume("a-mine").volume().formerNames());
        assertEquals(
                List.of(), tenant.submit(label, Answer.Volume.class).view().volume().formerNames());
    }

    @Test
    void aTenantSeesTheSubjectOfAFaultOnlyIfItIsTheSource() {
        List<VolumeFault> faults =
                Stream.of(VolumeFault.Kind.values())
                        .map(kind -> VolumeFault.of(kind, List.of(), "subject"))
                        .toList();
        VolumeCondition condition =
                new VolumeCondition(foreign, 3, 3, 3, faults, Optional.empty(), Optional.empty());

        Answer seen =
                new TenantFields(Caller.ANONYMOUS)
                        .hideIn(new Answer.Conditions(List.of(condition)));

        assertEquals(
                List.of(VolumeFault.Kind.NO_SOURCE, VolumeFault.Kind.SOURCE),
                ((Answer.Conditions) seen)
                        .conditions().getFirst().faults().stream()
                                .filter(fault -> fault.subject().equals("subject"))
                                .map(VolumeFault::kind)
                                .toList());
    }

    @Test
    void aRepeatedQueryForAHandoverHasOneEvent() {
        int before = cluster.events().size();

        var _ = admin.ask(new Query.WantHandover(FOREIGN, Optional.empty()));
        var _ = admin.ask(new Query.WantHandover(FOREIGN, Optional.empty()));

        assertEquals(before + 1, cluster.events().size());
    }

    @Test
    void noCommandOfAViewerOrOfAnotherUserIsAccepted() {
        cluster.stopAudit();
        for (Command command : samples.all(Command.class)) {
            assertTrue(isDenied(viewer.submit(command)), command::toString);
            assertTrue(isDenied(remote.submit(command)), command::toString);
            // These two clean up after a job, and find nothing to remove here.
            if (!(command instanceof Command.ReleaseHold
                    || command instanceof Command.RemoveSource)) {
                assertTrue(isDenied(tenant.submit(command)), command::toString);
            }
        }
    }
}
