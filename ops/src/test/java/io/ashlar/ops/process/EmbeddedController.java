package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.kubernetes.CsiRequests;
import io.ashlar.ops.kubernetes.Driver;
import io.ashlar.ops.kubernetes.DriverOptions;
import io.ashlar.ops.kubernetes.node.NodeKey;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A CSI controller in the test's process, which can be cut off at any of its metadata commands. */
final class EmbeddedController implements MetadataClient {

    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final MetadataClient metadata;
    private final Driver driver;

    /** The number of commands that still reach the metadata group. The last one's reply is lost. */
    private volatile int commandsLeft = Integer.MAX_VALUE;

    private volatile ErrorCode killedWith = ErrorCode.UNAVAILABLE;

    EmbeddedController(LocalCluster cluster) {
        this(
                cluster,
                new DriverOptions(
                        Optional.empty(),
                        Optional.empty(),
                        Set.of(),
                        Duration.ZERO,
                        Optional.empty(),
                        NodeKey.Mode.OFF,
                        Optional.empty()));
    }

    EmbeddedController(LocalCluster cluster, DriverOptions options) {
        metadata = cluster.metadata();
        Path unused = Path.of("");
        driver =
                Driver.start(
                        new ClusterCalls(this, cluster::memberTls),
                        () -> MasterKeys.NONE,
                        Driver.Mode.CONTROLLER,
                        false,
                        new Driver.NodeOptions(
                                "",
                                Optional.empty(),
                                Driver.Way.KERNEL,
                                0,
                                unused,
                                Optional.empty()),
                        options);
    }

    /** Makes a call, and repeats it like a sidecar while it fails with a temporary error. */
    <A> A call(String method, Message request, Parser<A> answer) {
        byte[] bytes = Await.present(method + " succeeds", LIMIT, () -> attempt(method, request));
        return CsiRequests.parse(answer, bytes);
    }

    private Optional<byte[]> attempt(String method, Message request) {
        try {
            return Optional.of(
                    CsiRequests.call(driver.methods(), "csi.v1." + method, request.toByteArray()));
        } catch (CallFailure e) {
            if (!e.status().equals(Status.ABORTED) && !e.status().equals(Status.UNAVAILABLE)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Makes a call that stops, as if the controller were killed, right after its n-th command. */
    void killDuring(String method, Message request, int commands) {
        commandsLeft = commands;
        try {
            attempt(method, request);
        } finally {
            commandsLeft = Integer.MAX_VALUE;
        }
    }

    /**
     * Repeats a call while it is in progress, and stays dead from the n-th command on.
     *
     * @return false if the call has succeeded with fewer commands
     */
    boolean killAfter(String method, Message request, int commands) {
        killedWith = ErrorCode.IO; // background work would wait for an unavailable group
        commandsLeft = commands;
        Await.until(
                method + " ends",
                LIMIT,
                () -> {
                    try {
                        CsiRequests.call(
                                driver.methods(), "csi.v1." + method, request.toByteArray());
                        return true;
                    } catch (CallFailure e) {
                        return !e.status().equals(Status.ABORTED);
                    }
                },
                ended -> ended);
        return commandsLeft == 0;
    }

    /** Makes one call that must fail, also if its error is temporary. */
    CallFailure failureOfOneCall(String method, Message request) {
        return assertThrows(
                CallFailure.class,
                () ->
                        CsiRequests.call(
                                driver.methods(), "csi.v1." + method, request.toByteArray()));
    }

    Status refused(String method, Message request) {
        return failure(method, request).status();
    }

    CallFailure failure(String method, Message request) {
        return assertThrows(CallFailure.class, () -> call(method, request, Empty.parser()));
    }

    <A> void stream(String method, Message request, Parser<A> answer, Consumer<A> responses) {
        driver.methods().stream(
                "csi.v1." + method,
                request.toByteArray(),
                bytes -> responses.accept(CsiRequests.parse(answer, bytes)));
    }

    @Override
    public synchronized Answer submit(Command command) {
        checkAlive();
        Answer answer = metadata.submit(command);
        commandsLeft = commandsLeft - 1;
        checkAlive();
        return answer;
    }

    @Override
    public Answer ask(Query query) {
        checkAlive();
        return metadata.ask(query);
    }

    private void checkAlive() {
        if (commandsLeft == 0) {
            throw new StorageException(killedWith, "the controller was killed");
        }
    }

    @Override
    public void close() {
        driver.close();
    }
}
