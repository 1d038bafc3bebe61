package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.OperationRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates the commands of long operations, and turns them into log events. */
final class OperationPlans {
    private static final int MAX_SUBJECT_LENGTH = 200;

    private OperationPlans() {}

    static Plan start(TablesView tables, TokenRow token, Command.StartOperation c, long now) {
        VolumePlans.checkName("operation", c.kind());
        Optional<StoredOperation> stored = OperationRule.find(tables, c.id());
        Optional<OperationRow> before = stored.map(StoredOperation::row);
        if (before.isPresent()) {
            OperationRow row = before.get();
            if (row.token() != token.id() || row.fingerprint() != c.fingerprint()) {
                throw DelegationPlans.reusedKey();
            }
            if (!OperationRule.mayRestart(row, now)) {
                boolean started =
                        row.state() == OperationRow.State.RUNNING
                                && stored.orElseThrow().starter().equals(c.starter());
                return new Answered(new Answer.Operations(List.of(row), started, now));
            }
        }
        if (stored.filter(found -> OperationRule.isReplaced(tables, found)).isPresent()) {
            throw replaced(c.volume());
        }
        checkNoJob(tables, c.volume(), now);
        if (OperationRule.isBusy(tables, token.id(), now)) {
            throw Refusal.inUse(
                    "token '%s' has %s running jobs, which is the maximum: try again when one has ended"
                            .formatted(token.name(), OperationRule.MAX_RUNNING));
        }
        OperationRow row =
                new OperationRow(
                        c.id(),
                        token.id(),
                        c.fingerprint(),
                        c.kind(),
                        c.volume(),
                        before.map(OperationRow::attempt).orElse(0L) + 1,
                        OperationRow.State.RUNNING,
                        0,
                        "",
                        Optional.empty(),
                        before.map(OperationRow::createdAtMillis).orElse(now),
                        now,
                        c.details()
                                .filter(_ -> tables.version().isAtLeast(ClusterVersion.V0_4_0))
                                .map(given -> checked(given, token)));
        long current = OperationRule.volumeId(tables, c.volume());
        // The volume that this attempt creates must not count as one that has taken the name.
        long volumeId =
                current == 0 && c.createsVolume()
                        ? 0
                        : stored.map(StoredOperation::volumeId).orElse(current);
        return new Proposed(
                new Event.OperationStarted(new StoredOperation(row, c.starter(), volumeId)));
    }

    private static OperationRow.Details checked(OperationRow.Details given, TokenRow token) {
        Map<String, String> subject = new HashMap<>(given.subject());
        subject.replaceAll((_, name) -> Utf8.oneLine(name, MAX_SUBJECT_LENGTH));
        return new OperationRow.Details(Caller.TOKEN + token.name(), subject, given.waitsOnly());
    }

    /** Two jobs could mix their writes, and a job would lose track of a volume that is renamed. */
    static void checkNoJob(TablesView tables, String volume, long now) {
        if (OperationRule.isInUse(tables, volume, now)) {
            throw Refusal.inUse(
                    "a job of the API is working on volume '%s': try again when it has ended"
                            .formatted(volume));
        }
    }

    private static Refusal replaced(String volume) {
        return Refusal.conflict(
                "another volume has taken the name '%s' since this job was first started"
                        .formatted(volume));
    }

    static Plan update(TablesView tables, LeaderView leader, Command.UpdateOperation c) {
        if (!(c.progress() >= 0 && c.progress() <= 1)
                || Utf8.length(c.result()) > OperationRow.MAX_RESULT_BYTES) {
            throw Refusal.invalid(
                    "an operation's progress must be from 0 to 1, and its result at most %s bytes"
                            .formatted(OperationRow.MAX_RESULT_BYTES));
        }
        Optional<StoredOperation> running =
                OperationRule.running(tables, c.attempt(), leader.clockMillis());
        if (running.isPresent()) {
            if (c.state() == OperationRow.State.RUNNING
                    && OperationRule.isReplaced(tables, running.get())) {
                throw replaced(running.get().row().volume());
            }
            return new Proposed(
                    new Event.OperationUpdated(
                            c.attempt(),
                            c.state(),
                            c.progress(),
                            c.result(),
                            c.error(),
                            leader.clockMillis()));
        }
        return OperationRule.find(tables, c.attempt().operation())
                .map(StoredOperation::row)
                .filter(row -> row.attempt() == c.attempt().attempt() && row.state() == c.state())
                .filter(row -> row.state() != OperationRow.State.RUNNING)
                .map(_ -> Plan.DONE)
                .orElseThrow(() -> fenced(c.attempt()));
    }

    static void checkMayCancel(TablesView tables, TokenRow token, Command.CancelOperation c) {
        if (token.role() != Role.ADMIN
                && !tables.table(Schema.OPERATION_OWNERS)
                        .get(c.id())
                        .equals(Optional.of(token.id()))) {
            throw new Refusal(
                    ErrorCode.DENIED, "only an administrator may cancel the job of another token");
        }
    }

    static Plan cancel(TablesView tables, LeaderView leader, Command.CancelOperation c) {
        OperationRow row =
                OperationRule.find(tables, c.id())
                        .orElseThrow(() -> Refusal.notFound("there is no job " + c.id()))
                        .row();
        return OperationRule.isActive(row, leader.clockMillis()) && !row.cancelling()
                ? new Proposed(
                        new Event.OperationCancelled(
                                new OperationAttempt(row.id(), row.attempt()),
                                leader.clockMillis()))
                : Plan.DONE;
    }

    static Refusal fenced(OperationAttempt attempt) {
        return new Refusal(
                ErrorCode.FENCED,
                "attempt %s of job %s is not running"
                        .formatted(attempt.attempt(), attempt.operation()));
    }
}
