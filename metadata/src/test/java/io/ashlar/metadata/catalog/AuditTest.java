package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.AuditSummary;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.audit.AuditLog;
import io.ashlar.metadata.catalog.audit.AuditedPlan;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.AuditEntry.Kind;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.metadata.model.AuditRow;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.table.Schema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the audit log, with every command of {@link PairCommands}. */
class AuditTest {

    private static final Caller ALICE =
            Caller.of("alice", Optional.empty(), "store-1", Optional.empty(), "192.0.2.1");

    /** The commands that leave no record: the steps of work whose request has one. */
    private static final String STEPS =
            """
            AcquireLease AdvanceReplication AdvanceSnapshot AdvertiseNvme ApplySelectors ChangeMembers
            ChangeVerification ClaimSource CreateDrillVolume DeleteDrillVolume EndDrill EndJob EndRewrite
            ExpireMaintenance ExpireRequests ExpireServer FormCluster GiveUpSnapshot HoldSnapshot MatchVolumes
            MoveMirrors OriginCopied PlanMirrors ProtectJob RecordDelivery RecordFlushes RecordFreeze RecordIdle
            RecordIdleExtents RecordPeerSettings RecordRequest RecordTrimmed RegisterRunner ReleaseHold
            ReleaseLease RelistMirror RemoveRunner RemoveSource ReportCertificates ReportDevice ReportPeriod
            ReportRemote ReportRollback ReportSource ReturnServer ServePeer SetDeviceSlow SnapshotTaken
            UpdateOperation UpdateRewrite RecordLoad
            """;

    private PairCluster cluster = new PairCluster();

    private AuditedPlan plan(Caller caller, Command command) {
        return AuditedPlan.of(cluster.tables, cluster.group().view(), caller, command);
    }

    private Outcome commit(AuditedPlan planned) {
        Event event = assertInstanceOf(Plan.Proposed.class, planned.plan()).event();
        return Chronicle.apply(
                cluster.tables, new Stamped(event, cluster.millis, false, planned.entries()));
    }

    private Answer.AuditRows read(long position, boolean backwards, int count, AuditFilter filter) {
        return (Answer.AuditRows)
                AuditLog.read(
                        cluster.tables, new Query.ReadAudit(position, backwards, count, filter));
    }

    private List<AuditEntry> entries() {
        return read(1, false, 1000, AuditFilter.ALL).rows().stream().map(AuditRow::entry).toList();
    }

    private void append(Kind kind, String actor) {
        AuditLog.append(
                cluster.tables,
                cluster.millis,
                new AuditEntry(kind, actor, "", "volume.delete", "db", AuditEntry.OK, "", 1));
    }

    private static Command inner(Command command) {
        return switch (command) {
            case Command.OnBehalf c -> inner(c.command());
            case Command.IfMatch c -> inner(c.command());
            default -> command;
        };
    }

    @Test
    void everyChangeLeavesOneRecordWithItsActorAndEveryRefusalItsCode() {
        Set<String> steps = Set.of(STEPS.strip().split("\\s+", -1));
        for (Command command : PairCommands.of(new PairCluster())) {
            cluster = new PairCluster();
            String actor =
                    command instanceof Command.OnBehalf
                            ? "token:" + cluster.tables.tokens().require(cluster.token).name()
                            : "alice@store-1";
            boolean step = steps.contains(inner(command).getClass().getSimpleName());
            AuditedPlan planned = plan(ALICE, command);
            if (planned.plan() instanceof Plan.Answered(Answer answer)) {
                List<String> codes =
                        answer instanceof Answer.Rejected refused
                                ? List.of(refused.code().name())
                                : List.of();
                assertTrue(
                        step
                                || codes.equals(
                                        planned.entries().stream()
                                                .map(AuditEntry::result)
                                                .toList()),
                        command::toString);
                continue;
            }
            commit(planned);
            if (!step || !entries().isEmpty()) {
                assertEquals(
                        List.of(List.of(actor, "192.0.2.1", AuditEntry.OK)),
                        entries().stream()
                                .map(entry ->
                                        List.of(entry.actor(), entry.source(), entry.result()))
                                .toList(),
                        command::toString);
                assertTrue(
                        entries().getFirst().action().matches("[a-z-]+\\.[a-z-]+"),
                        command::toString);
            }
        }
    }

    @Test
    void aChangeThatLosesARaceLeavesNoRecord() {
        Command rename = new Command.RenameVolume("other", "new", false);
        AuditedPlan late = plan(Caller.LEADER, new Command.RenameVolume("other", "late", false));
        commit(plan(ALICE, rename));
        assertInstanceOf(Outcome.Stale.class, commit(late));
        assertEquals(List.of("to=new"), entries().stream().map(AuditEntry::detail).toList());
        assertEquals("alice@store-1", cluster.tables.news().rows().getLast().actor());
    }

    @Test
    void nothingIsStoredBeforeAnUpgradeIsFinalized() {
        Cluster.undoFinalization(cluster.tables);
        commit(plan(ALICE, new Command.RenameVolume("other", "new", false)));
        assertEquals(
                Plan.DONE,
                plan(ALICE, new Command.RecordAction("volume.export", "db", "", Optional.empty()))
                        .plan());
        assertEquals(List.of(), entries());

        commit(plan(ALICE, new Command.FinalizeUpgrade(true)));
        assertEquals(
                List.of("cluster.finalize"), entries().stream().map(AuditEntry::action).toList());
    }

    @Test
    void controlCharactersStayTextAndAUserCannotPoseAsAToken() {
        Caller forged =
                Caller.of("token:bob@store-2\n", Optional.empty(), "store-1", Optional.empty(), "");
        commit(
                plan(
                        forged,
                        new Command.RecordAction(
                                "volume.export",
                                "a\nb\u001b" + "x".repeat(9000),
                                "",
                                Optional.empty())));
        AuditEntry entry = entries().getFirst();
        assertTrue(entry.actor().matches("token_bob_store-2 ?@store-1"), entry.actor());
        assertTrue(entry.subject().startsWith("a\\u000ab\\u001bx"), entry.subject());
        assertEquals(500, entry.subject().length());
    }

    @Test
    void aPastedTokenIsNotRecorded() {
        String secret = "ashlar_" + "aB3f".repeat(16);
        for (Command command :
                List.of(
                        new Command.RevokeToken(secret),
                        new Command.RevokeJoinToken("ashlar1-" + "aB3-".repeat(20)))) {
            String recorded = plan(ALICE, command).entries().getFirst().toString();
            assertFalse(recorded.contains("aB3"), recorded);
        }
    }

    @Test
    void aCertificateWithARoleNeitherForgesRecordsNorShortensTheirRetention() {
        Caller server = Caller.of("", Optional.empty(), "a", Optional.of(ProcessRole.SERVER), "");
        AuditEntry forged =
                new AuditEntry(
                        Kind.REFUSAL,
                        "token:alice",
                        "",
                        "volume.delete",
                        "db",
                        AuditEntry.OK,
                        "",
                        1);
        AuditEntry attachment = AuditEntry.refusedAttachment(Optional.of("web"), "", "db");
        assertEquals(
                "server@a",
                plan(server, new Command.RecordAudit(List.of(forged)))
                        .entries()
                        .getFirst()
                        .actor());
        assertEquals(
                List.of(attachment),
                plan(server, new Command.RecordAudit(List.of(attachment))).entries());
        assertEquals(
                List.of(),
                plan(server, new Command.RecordAudit(Collections.nCopies(101, attachment)))
                        .entries());

        Caller node =
                Caller.of(
                        "",
                        Optional.of(ProcessRole.RUNNER),
                        "a",
                        Optional.of(ProcessRole.CSI_NODE),
                        "");
        assertEquals(
                Kind.CHANGE,
                plan(node, new Command.SetLabels("db", Map.of("a", "b"), Set.of()))
                        .entries()
                        .getFirst()
                        .kind());
    }

    @Test
    void onlyAgeRemovesARecord() {
        for (Kind kind : Kind.values()) {
            append(kind, "old");
        }
        for (int i = 0; i < 30_000; i++) {
            append(List.of(Kind.values()).get(i % 3), "noise");
        }
        AuditFilter old = new AuditFilter("old", "", "", "");
        for (Kind expiring : List.of(Kind.ROUTINE, Kind.REFUSAL, Kind.CHANGE)) {
            long then = read(1, false, 3, old).rows().getFirst().atMillis();
            int before = read(1, false, 3, old).rows().size();
            cluster.millis = then + expiring.retention().toMillis();
            Stream.of(Kind.values()).forEach(kind -> append(kind, "noise"));
            assertEquals(before, read(1, false, 3, old).rows().size());
            cluster.millis++;
            Stream.of(Kind.values()).forEach(kind -> append(kind, "noise"));
            assertEquals(before - 1, read(1, false, 3, old).rows().size());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pagesHaveEachSelectedRecordOnce(boolean backwards) {
        List<Long> expected = new ArrayList<>();
        for (long number = 1; number <= 45_000; number++) {
            boolean rare = number < 10 || number % 22_000 < 2;
            append(
                    List.of(Kind.values()).get((int) (number % 3)),
                    rare ? "token:rare" : "rarely@store-1");
            if (rare) {
                expected.add(number);
            }
        }
        List<Long> found = new ArrayList<>();
        Answer.AuditRows page =
                new Answer.AuditRows(List.of(), backwards ? Long.MAX_VALUE : 0, true);
        while (page.more()) {
            page = read(page.next(), backwards, 3, new AuditFilter("rare", "volume.*", "db", "ok"));
            page.rows().forEach(row -> found.add(row.number()));
        }
        assertEquals(backwards ? expected.reversed() : expected, found);
    }

    @Test
    void aTokenCannotFillTheLog() {
        String actor = "token:" + cluster.tables.tokens().require(cluster.token).name();
        append(Kind.CHANGE, actor);
        cluster.tables.put(
                Schema.AUDIT_COUNTERS,
                actor,
                cluster.tables.table(Schema.AUDIT_COUNTERS).require(actor) + 999_998);
        Command export =
                ApiCluster.as(
                        cluster.token,
                        new Command.RecordAction("volume.export", "db", "", Optional.empty()));
        commit(plan(ALICE, export));
        assertEquals("OVER_QUOTA", plan(ALICE, export).entries().getFirst().result());

        cluster.millis += Duration.ofDays(1).toMillis();
        cluster.idle();
        assertEquals(AuditEntry.OK, plan(ALICE, export).entries().getFirst().result());
    }

    @Test
    void aFloodOfRefusalsIsCountedInFewRecords() {
        AuditSummary summary = AuditSummary.ofRefusals();
        List<AuditEntry> recorded = new ArrayList<>();
        for (int i = 0; i < 101_000; i++) {
            long now = Duration.ofMillis(10L * i).toNanos();
            if (i < 50_000) {
                summary.add(
                        AuditEntry.refusal(
                                "actor" + i % 997,
                                "",
                                "volume.delete",
                                "v" + i,
                                ErrorCode.DENIED,
                                ""),
                        now);
            }
            // The group is unavailable at first.
            List<AuditEntry> due = summary.due(now);
            if (i > 5_000) {
                recorded.addAll(due);
                summary.recorded(due);
            }
        }
        assertEquals(50_000, recorded.stream().mapToLong(AuditEntry::count).sum());
        assertTrue(recorded.size() <= 202, recorded.size() + " records");
        assertEquals("v0", recorded.getFirst().subject());
    }
}
