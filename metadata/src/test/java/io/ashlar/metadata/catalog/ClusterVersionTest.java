package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.answerOf;
import static io.ashlar.metadata.catalog.Cluster.assertRefused;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.periodic.UpgradeFinalizer;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.codec.MachineSamples;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how an upgrade from release 0.3.0 is finalized, and what is refused before and after. */
class ClusterVersionTest extends CatalogFixture {

    private static final Command FINALIZE = new Command.FinalizeUpgrade(false);
    private static final Command FORCE = new Command.FinalizeUpgrade(true);
    private static final Map<String, Integer> UPGRADED = Map.of("m1@h:1", 17, "m2@h:2", 17);
    private static final Map<String, Integer> MIXED = Map.of("m1@h:1", 17, "m2@h:2", 16);
    private static final Map<String, Integer> ONE_DOWN = Map.of("m1@h:1", 17);

    private final UpgradeFinalizer finalizer = new UpgradeFinalizer();

    @BeforeEach
    void upgrade() {
        startServers(3);
        beforeFinalization();
    }

    private GroupState leader(Map<String, Integer> levels) {
        LeaderView observed = Cluster.group(Cluster.able(tables), levels).observed();
        return new GroupState(List.of("m1@h:1", "m2@h:2"), "m1", 0, Duration.ZERO, observed);
    }

    private ClusterVersion version() {
        return catalog.ask(new Query.ShowVersions(), Answer.Versions.class).clusterVersion();
    }

    private static Command registerOlderServer() {
        Command.RegisterServer r = Cluster.register(3, 1);
        return new Command.RegisterServer(
                r.server(),
                r.identity(),
                r.nonce(),
                r.zone(),
                r.peerAddress(),
                r.nbdAddress(),
                r.devices(),
                0);
    }

    @Test
    void aNewClusterAndImportedTablesHaveTheLatestVersion() {
        MemoryTables empty = new MemoryTables();
        Event formed =
                eventOf(
                        Planner.plan(
                                empty, LeaderView.NOTHING, new Command.FormCluster(Cluster.ID)));
        Chronicle.apply(empty, new Stamped(formed, 1));

        assertEquals(ClusterVersion.LATEST, empty.version());
        assertEquals(ClusterVersion.LATEST, imported().version());
    }

    @Test
    void theLogOfTheFirstReleaseCanUseAllFeaturesOfThePreviousOne() {
        MemoryTables first = new MemoryTables();
        Chronicle.apply(first, new Stamped(new Event.ClusterFormed(Cluster.ID, 0), 0));

        assertEquals(ClusterVersion.V0_3_0, first.version());
        eventOf(Planner.plan(first, leader(ONE_DOWN).view(), new Command.SwitchBalancer(false)));
    }

    @Test
    void aNewFeatureWaitsForTheFinalizationAlthoughAllProcessesAreUpgraded() {
        refused(ErrorCode.WRONG_VERSION, "ashlar cluster finalize", Cluster.NO_UNDELETE);
        assertEquals(ClusterVersion.V0_3_0, version());

        done(FINALIZE);
        done(FINALIZE);

        assertEquals(ClusterVersion.V0_4_0, version());
        done(Cluster.NO_UNDELETE);
    }

    @Test
    void deletionSettingsThatAreInEffectNeedNoFinalization() {
        DeletionSettings off = DeletionSettings.of(Optional.empty(), false);
        // Release 0.3.0 stored this row when only the undelete period was turned off.
        Applier.apply(
                tables, new Event.DeletionConfigured(DeletionSettings.of(Optional.empty(), true)));
        assertEquals(off, DeletionRule.settings(tables));

        done(new Command.ConfigureDeletion(off));
        assertEquals(ClusterVersion.V0_3_0, version());
        refused(
                ErrorCode.WRONG_VERSION,
                "ashlar cluster finalize",
                new Command.ConfigureDeletion(DeletionSettings.of(Optional.empty(), true)));
    }

    @Test
    void theAgesOfAStoresSecretsAreStoredOnlyAfterTheFinalization() {
        StoreRow row = new StoreRow("main", "/main", "id", "sealed", "", false, 5, 6);

        done(new Command.SetStore(row));
        assertEquals(List.of(row.withSetMillis(0, 0)), tables.table(Schema.STORES).rows());
        assertEquals(ClusterVersion.V0_3_0, version());

        done(FINALIZE);
        done(new Command.SetStore(row));
        assertEquals(List.of(row), tables.table(Schema.STORES).rows());
    }

    @Test
    void keysAreReplacedAndTimesRecordedOnlyAfterTheFinalization() {
        done(new Command.RestoreMachines(MachineSamples.LIST));
        done(MachineSamples.createToken("1".repeat(64)));
        refused(ErrorCode.WRONG_VERSION, "ashlar cluster finalize", MachineSamples.ANNOUNCEMENT);
        assertEquals(List.of(), tables.table(Schema.SECRET_TIMES).rows());

        done(FINALIZE);
        done(MachineSamples.ANNOUNCEMENT);
        assertEquals(
                List.of(),
                tables.table(Schema.SECRET_TIMES).rows(),
                "an announcement makes no key younger");
    }

    @Test
    void anOlderProcessIsNamedEvenWithForce() {
        assertRefused(
                ErrorCode.WRONG_VERSION,
                "run 0.4.0: metadata peer m2@h:2",
                answerOf(Planner.plan(tables, leader(MIXED).view(), FORCE)));

        heartbeat(2, ABLE.withLevel(ClusterVersion.V0_3_0.serverLevel()));
        refused(ErrorCode.WRONG_VERSION, "run 0.4.0: server server-2", FORCE);
    }

    @Test
    void anUnreachableProcessIsNamedUnlessItIsAccepted() {
        expire(3);

        assertRefused(
                ErrorCode.CONFLICT,
                "unreachable: metadata peer m2@h:2, server server-3.",
                answerOf(Planner.plan(tables, leader(ONE_DOWN).view(), FINALIZE)));
        assertEquals(
                new Event.VersionRaised(17),
                eventOf(Planner.plan(tables, leader(ONE_DOWN).view(), FORCE)));
    }

    @Test
    void aLiveServerOfUnknownReleaseIsNotAcceptedAsUnreachable() {
        LeaderView observed = Cluster.group(Map.of(), UPGRADED).observed();
        GroupState elected =
                new GroupState(List.of("m1@h:1", "m2@h:2"), "m1", 0, Duration.ZERO, observed);

        assertRefused(
                ErrorCode.UNAVAILABLE,
                "has not yet reported",
                answerOf(Planner.plan(tables, elected.view(), FORCE)));
    }

    @Test
    void anOlderServerRegistersOnlyUntilTheFinalization() {
        accepted(registerOlderServer());
        done(FINALIZE);
        refused(ErrorCode.WRONG_VERSION, "start it as 0.4.0", registerOlderServer());
    }

    private List<Command> dueOnDay(int day, Map<String, Integer> levels) {
        return finalizer.due(tables, leader(levels).view(), Duration.ofDays(day).toNanos());
    }

    @Test
    void theLeaderFinalizesAWeekAfterTheLastProcessWasUpgraded() {
        assertEquals(List.of(), dueOnDay(0, UPGRADED));
        assertEquals(List.of(), dueOnDay(1, MIXED));
        assertEquals(List.of(), dueOnDay(2, ONE_DOWN));
        assertEquals(List.of(), dueOnDay(3, UPGRADED));
        assertEquals(List.of(), dueOnDay(9, UPGRADED));
        assertEquals(List.of(), dueOnDay(10, ONE_DOWN));
        assertEquals(List.of(FINALIZE), dueOnDay(10, UPGRADED));

        done(FINALIZE);
        assertEquals(List.of(), dueOnDay(11, UPGRADED));
    }

    @Test
    void aNewLeaderWaitsAWholeWeek() {
        dueOnDay(0, UPGRADED);
        finalizer.restart();
        assertEquals(List.of(), dueOnDay(7, UPGRADED));
    }
}
