package io.ashlar.metadata.catalog;

import static io.ashlar.common.error.ErrorCode.FENCED;
import static io.ashlar.common.error.ErrorCode.INVALID;
import static io.ashlar.common.error.ErrorCode.IN_USE;
import static io.ashlar.metadata.catalog.ApiCluster.as;
import static io.ashlar.metadata.catalog.ApiCluster.keyed;
import static io.ashlar.metadata.catalog.ApiCluster.newVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.OperationRow.State;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.table.Schema;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Long operations: one attempt runs at a time, and earlier ones are fenced. */
class OperationsTest {

    private final ApiCluster cluster = new ApiCluster();
    private final long token = cluster.token("tenant", Role.VOLUMES, "a-", Quota.NONE);

    private static UUID id(long n) {
        return new UUID(8, n);
    }

    /** Operation 1 is on the volume a-db, and each other one has a volume of its own. */
    private Command start(long operation, long starter) {
        String volume = operation == 1 ? "a-db" : "a-db-" + operation;
        return keyed(
                token,
                operation,
                new Command.StartOperation(
                        id(operation), 1, "restore", volume, id(starter), false, Optional.empty()));
    }

    private boolean starts(long operation, long starter) {
        return ((Answer.Operations) cluster.accepted(start(operation, starter))).started();
    }

    private static Command update(long operation, long attempt, State state) {
        return new Command.UpdateOperation(
                new OperationAttempt(id(operation), attempt), state, 0.5, "text", Optional.empty());
    }

    private Command step(long attempt, String volume) {
        return new Command.OnBehalf(
                token,
                Optional.empty(),
                Optional.of(new OperationAttempt(id(1), attempt)),
                newVolume(volume));
    }

    private List<OperationRow> list(Query query) {
        return ((Answer.Operations) cluster.catalog.ask(query)).operations();
    }

    private List<OperationRow> all() {
        return list(new Query.ListOperations(Optional.empty()));
    }

    @Test
    void onlyOneStarterRunsAnAttempt() {
        Event concurrent = cluster.plan(start(1, 2));
        assertTrue(starts(1, 1));
        assertTrue(starts(1, 1));
        assertFalse(cluster.applies(concurrent));
        assertFalse(starts(1, 2));

        cluster.accepted(update(1, 1, State.SUCCEEDED));
        cluster.accepted(update(1, 1, State.SUCCEEDED));
        cluster.refused(FENCED, update(1, 1, State.RUNNING));
        cluster.now += OperationRow.TIMEOUT.toMillis();
        assertFalse(starts(1, 1));
        assertEquals(State.SUCCEEDED, all().getFirst().state());
    }

    @Test
    void anInterruptedOrFailedOperationGetsTheNextAttemptWhichFencesTheLast() {
        starts(1, 1);
        cluster.now += OperationRow.TIMEOUT.toMillis() - 1;
        cluster.accepted(update(1, 1, State.RUNNING));
        cluster.now += OperationRow.TIMEOUT.toMillis() - 1;
        assertFalse(starts(1, 2));
        Event delayed = cluster.plan(step(1, "a-1"));

        cluster.now++;
        assertTrue(starts(1, 2));
        assertFalse(cluster.applies(delayed));
        cluster.refused(FENCED, step(1, "a-1"));
        cluster.refused(FENCED, update(1, 1, State.FAILED));
        cluster.accepted(step(2, "a-1"));

        cluster.accepted(update(1, 2, State.FAILED));
        cluster.refused(FENCED, step(2, "a-2"));
        assertTrue(starts(1, 3));
        assertEquals(3, all().getFirst().attempt());
    }

    @Test
    void aVolumeHasOneOperationAndAnInterruptedOneStaysFenced() {
        long other = cluster.token("other", Role.VOLUMES, "", Quota.NONE);
        Command second =
                as(
                        other,
                        new Command.StartOperation(
                                id(2), 1, "revert", "a-db", id(1), false, Optional.empty()));
        Event concurrent = cluster.plan(second);
        starts(1, 1);
        assertFalse(cluster.applies(concurrent));
        cluster.refused(IN_USE, second);

        cluster.now += OperationRow.TIMEOUT.toMillis();
        cluster.refused(FENCED, update(1, 1, State.RUNNING));
        cluster.refused(FENCED, step(1, "a-1"));
        cluster.accepted(second);
    }

    @Test
    void anOperationCanOnlyFailOnceAnotherVolumeHasTheName() {
        cluster.accepted(newVolume("a-db"));
        starts(1, 1);
        cluster.accepted(new Command.DeleteVolume("a-db", false));
        cluster.accepted(newVolume("a-db"));

        cluster.refused(ErrorCode.CONFLICT, update(1, 1, State.RUNNING));
        cluster.refused(FENCED, step(1, "a-1"));
        cluster.accepted(update(1, 1, State.FAILED));
        cluster.refused(ErrorCode.CONFLICT, start(1, 2));
    }

    @Test
    void anIdBelongsToOneRequestOfOneToken() {
        starts(1, 1);
        long other = cluster.token("other", Role.VOLUMES, "", Quota.NONE);
        cluster.refused(
                INVALID,
                as(
                        token,
                        new Command.StartOperation(
                                id(1), 2, "restore", "a-db", id(1), false, Optional.empty())));
        cluster.refused(
                INVALID,
                as(
                        other,
                        new Command.StartOperation(
                                id(1), 1, "restore", "a-db", id(1), false, Optional.empty())));
        assertEquals(List.of(), list(new Query.ListOperations(Optional.of(id(1)), other)));
        assertEquals(all(), list(new Query.ListOperations(Optional.of(id(1)))));
    }

    @Test
    void aTokenRunsEightAtOnce() {
        Event ninth = cluster.plan(start(9, 1));
        IntStream.rangeClosed(1, 8).forEach(n -> starts(n, 1));
        assertFalse(cluster.applies(ninth));
        cluster.refused(IN_USE, start(9, 1));
        cluster.now += OperationRow.TIMEOUT.toMillis();
        assertTrue(starts(9, 1));
    }

    @Test
    void theOldestEndedOperationsAreEvictedAndAllExpire() {
        starts(0, 1);
        for (int n = 1; n <= 100; n++) {
            cluster.now++;
            starts(n, 1);
            cluster.accepted(update(n, 1, State.SUCCEEDED));
        }
        List<UUID> ids = all().stream().map(OperationRow::id).toList();
        assertEquals(
                List.of(id(100), id(2), id(0)),
                List.of(ids.getFirst(), ids.get(98), ids.getLast()));

        cluster.now += Duration.ofHours(24).toMillis();
        assertEquals(List.of(), all());
        starts(101, 1);
        assertEquals(List.of(token), cluster.tables.table(Schema.OPERATION_OWNERS).rows());
    }

    @Test
    void revokingATokenFencesItsOperations() {
        starts(1, 1);
        cluster.accepted(new Command.RevokeToken("tenant"));
        cluster.refused(FENCED, update(1, 1, State.RUNNING));
        assertEquals(List.of(), all());
    }

    @Test
    void anUpdateIsBounded() {
        starts(1, 1);
        OperationAttempt attempt = new OperationAttempt(id(1), 1);
        String longest = "é".repeat(OperationRow.MAX_RESULT_BYTES / 2);
        cluster.accepted(
                new Command.UpdateOperation(attempt, State.RUNNING, 1, longest, Optional.empty()));
        cluster.refused(
                INVALID,
                new Command.UpdateOperation(
                        attempt, State.RUNNING, 1, longest + "x", Optional.empty()));
        cluster.refused(
                INVALID,
                new Command.UpdateOperation(
                        attempt, State.RUNNING, Double.NaN, "", Optional.empty()));
    }
}
