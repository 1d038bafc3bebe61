package io.ashlar.ops.api.job;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.objects.StoreRefusal;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.api.route.TokenClient;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.volume.RevertReport;
import io.ashlar.ops.volume.SnapshotRevert;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/**
 * Checks that an attempt whose instance was suspended stops when another has taken its job over.
 */
class RunningJobTest {

    private final AtomicLong millis = new AtomicLong(1000);
    private final MemoryCluster catalog = new MemoryCluster(millis::get);
    private final TokenClient caller;

    RunningJobTest() {
        catalog.token("t", Role.ADMIN, "", Quota.NONE);
        TokenRow token = catalog.tables().tokens().rows().getFirst();
        caller = new TokenClient(catalog, Optional.empty(), token, "");
    }

    private RunningJob start() {
        Command command =
                new Command.StartOperation(
                        new UUID(5, 6),
                        7,
                        "revertVolume",
                        "db",
                        UUID.randomUUID(),
                        false,
                        Optional.empty());
        Answer.Operations answer = caller.submit(command, Answer.Operations.class);
        assertTrue(answer.started());
        LongSupplier clock = () -> millis.get() * 1_000_000;
        return new RunningJob(
                catalog,
                caller,
                answer.operations().getFirst(),
                new PathRedaction(new ApiSettings(Optional.empty(), Map.of(), Optional.empty())),
                clock,
                clock.getAsLong(),
                _ -> JobResult.NONE);
    }

    private static void assertFenced(ClusterAccess cluster) {
        Command delete = new Command.DeleteVolume("db", true);
        assertFails(ErrorCode.FENCED, cluster::clusterId);
        assertFails(ErrorCode.FENCED, () -> cluster.submit(delete, Answer.Done.class));
    }

    @Test
    void aReplacedAttemptCanNeitherQueryNorChangeNorFinish() {
        RunningJob suspended = start();
        millis.addAndGet(OperationRow.TIMEOUT.toMillis() + 1);
        RunningJob successor = start();

        assertFenced(suspended.cluster());
        assertFails(ErrorCode.FENCED, () -> suspended.succeed(JobResult.NONE));
        assertEquals(new ClusterId(new UUID(1, 2)), successor.cluster().clusterId());
    }

    @Test
    void anInterruptedAttemptCannotResume() {
        RunningJob suspended = start();
        millis.addAndGet(OperationRow.TIMEOUT.toMillis() + 1);

        assertFenced(suspended.cluster());
    }

    @Test
    void anAttemptThatCannotRenewIsOverdueBeforeItCountsAsInterrupted() {
        RunningJob job = start();
        millis.addAndGet(OperationRow.TIMEOUT.toMillis() * 2 / 3);
        assertTrue(job.isOverdue());

        job.renew();

        assertFalse(job.isOverdue());
    }

    @Test
    void aCancelledCopyFailsAtItsNextProgressAndCanStillCleanUp() {
        RunningJob job = start();
        job.setQueued(true);
        job.renew();
        assertEquals(Optional.of("queued"), shown().phase());
        catalog.submit(new Command.CancelOperation(job.id()));
        job.renew();
        job.pollCancellation();
        assertEquals(Optional.of("cancelling"), shown().phase());
        assertEquals(Optional.empty(), shown().error());

        StorageException stop = assertThrows(StorageException.class, () -> job.show(0.5, 100));
        job.cluster().clusterId();
        job.fail(stop);

        assertEquals(Optional.of(true), shown().cancelled());
        assertEquals(0.5, shown().progress());
    }

    private Job shown() {
        return Job.of(
                caller.ask(new Query.ListOperations(Optional.empty()), Answer.Operations.class)
                        .operations()
                        .getFirst(),
                millis.get());
    }

    @Test
    void aStoresRefusalDoesNotInviteARepetition() {
        start().fail(
                        new StorageException(
                                ErrorCode.UNAVAILABLE,
                                "access is denied",
                                new StoreRefusal(new IOException("403"))));
        assertEquals(500, shown().error().orElseThrow().status());
    }

    @Test
    void anErrorAdvisesNoOptionThatTheApiLacks() {
        assertFalse(start().cluster().hasCommandLineOptions());
    }

    @Test
    void aCancelledRevertKeepsThePreviousContent() {
        RunningJob job = start();
        job.setQueued(false);
        catalog.submit(new Command.CancelOperation(job.id()));
        RevertReport done = new RevertReport("db@s", 1, "db@until");
        List<String> warnings = new ArrayList<>();
        assertEquals(done, SnapshotRevert.deletePrevious(job.cluster(), done, warnings::add));
        assertEquals(
                List.of("snapshot 'db@until' was not deleted: the job was cancelled"), warnings);
    }
}
