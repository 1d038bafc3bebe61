package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Rpc;
import io.ashlar.common.rpc.Status;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.csi.CsiCluster;
import io.ashlar.ops.csi.Driver;
import io.ashlar.ops.csi.message.ControllerCalls;
import io.ashlar.ops.csi.message.IdentityCalls.Service;
import io.ashlar.ops.csi.message.Messages;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.Server;

/** A CSI controller in the test's process, which can be cut off at any of its metadata commands. */
final class EmbeddedController implements MetadataClient {

    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final MetadataClient metadata;
    private Rpc.Service service = (_, _) -> new byte[0];

    /** The number of commands that still reach the metadata group. The last one's reply is lost. */
    private int commandsLeft = Integer.MAX_VALUE;

    EmbeddedController(LocalCluster cluster) {
        metadata = cluster.metadata();
        Rpc direct =
                new Rpc() {
                    @Override
                    public Server serve(Path socket, Service served) {
                        service = served;
                        return () -> {};
                    }

                    @Override
                    public Client connect(Path socket, Duration timeout) {
                        throw new UnsupportedOperationException();
                    }
                };
        Path unused = Path.of("");
        Driver.start(
                direct,
                unused,
                new CsiCluster(this, Optional::empty),
                MasterKeys.NONE,
                Driver.Mode.CONTROLLER,
                false,
                new Driver.NodeOptions("", Optional.empty(), Driver.Way.KERNEL, 0, unused));
    }

    /** Makes a call, and repeats it like a sidecar while it fails with a temporary error. */
    <A extends Record> A call(String method, Record request, Class<A> answer) {
        return Await.until(
                        method + " succeeds",
                        LIMIT,
                        () -> attempt(method, request),
                        Optional::isPresent)
                .map(bytes -> Messages.decode(answer, bytes))
                .orElseThrow();
    }

    private Optional<byte[]> attempt(String method, Record request) {
        try {
            return Optional.of(service.call("csi.v1." + method, Messages.encode(request)));
        } catch (CallFailure e) {
            if (e.status() != Status.ABORTED && e.status() != Status.UNAVAILABLE) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Makes a call that stops, as if the controller were killed, right after its n-th command. */
    void killDuring(String method, Record request, int commands) {
        commandsLeft = commands;
        try {
            attempt(method, request);
        } finally {
            commandsLeft = Integer.MAX_VALUE;
        }
    }

    Status refused(String method, Record request) {
        return assertThrows(
                        CallFailure.class, () -> call(method, request, ControllerCalls.Done.class))
                .status();
    }

    <A extends Record> void stream(
            String method, Record request, Class<A> answer, Consumer<A> responses) {
        service.stream(
                "csi.v1." + method,
                Messages.encode(request),
                bytes -> responses.accept(Messages.decode(answer, bytes)));
    }

    @Override
    public Answer submit(Command command) {
        checkAlive();
        Answer answer = metadata.submit(command);
        commandsLeft--;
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
            throw new StorageException(ErrorCode.UNAVAILABLE, "the controller was killed");
        }
    }

    @Override
    public void close() {}
}
