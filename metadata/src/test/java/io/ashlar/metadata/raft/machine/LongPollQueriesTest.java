package io.ashlar.metadata.raft.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.raft.TestGroup;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class LongPollQueriesTest {

    private static final SnapshotId FIRST = new SnapshotId(7);

    private static Answer at(SnapshotGroup.Stage stage) {
        return new Answer.Snapshots(
                List.of(
                        new SnapshotRow(FIRST, new VolumeId(1), "s", 4096, 0, List.of())
                                .inGroup(new SnapshotGroup(FIRST, 1, stage, 0))));
    }

    @Test
    void aCallerThatJoinsSeesWhatWasAppliedBeforeItAsked() {
        AtomicReference<Answer> tables = new AtomicReference<>(at(SnapshotGroup.Stage.PLANNED));
        LongPollQueries answers = new LongPollQueries(_ -> Objects.requireNonNull(tables.get()));
        Query.AwaitSnapshots query = new Query.AwaitSnapshots(FIRST, SnapshotGroup.Stage.HOLDING);
        var _ = answers.await(query);

        tables.set(at(SnapshotGroup.Stage.READY));
        answers.recheck();

        assertEquals(tables.get(), answers.await(query).orTimeout(10, TimeUnit.SECONDS).join());
    }

    /** A snapshot group may wait for a long time, during which its coordinators poll repeatedly. */
    @Test
    void equalQueriesShareOneAnswer() {
        LongPollQueries answers = new LongPollQueries(_ -> at(SnapshotGroup.Stage.PLANNED));
        Query.AwaitSnapshots query = new Query.AwaitSnapshots(FIRST, SnapshotGroup.Stage.READY);

        CompletableFuture<Answer> answer = answers.await(query);

        assertSame(answer, answers.await(query));
        Answer asTheyStand = answer.orTimeout(10, TimeUnit.SECONDS).join();
        assertEquals(at(SnapshotGroup.Stage.PLANNED), asTheyStand);
        TestGroup.await(() -> !answers.await(query).isDone()); // later callers start a new poll
    }
}
