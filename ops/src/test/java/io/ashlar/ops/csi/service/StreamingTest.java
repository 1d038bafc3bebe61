package io.ashlar.ops.csi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Rpc;
import io.ashlar.common.rpc.Status;
import io.ashlar.ops.csi.message.ControllerCalls.OneVolume;
import io.ashlar.ops.csi.message.Messages;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Server streaming over a real gRPC connection. */
@Timeout(120)
class StreamingTest {

    private static final Duration LIMIT = Duration.ofSeconds(100);

    private final Rpc rpc = ServiceLoader.load(Rpc.class).findFirst().orElseThrow();
    private final Methods methods = new Methods();

    private void stream(Path directory, Consumer<byte[]> responses, Runnable afterwards) {
        Path socket = directory.resolve("s");
        try (Rpc.Server _ = rpc.serve(socket, methods);
                Rpc.Client client = rpc.connect(socket, LIMIT)) {
            try {
                client.stream("csi.v1.Test/Stream", new byte[0], responses);
            } finally {
                afterwards.run();
            }
        }
    }

    @Test
    void aStreamThatFailsMidwayEndsWithTheError(@TempDir Path directory) {
        methods.addStream(
                "Test/Stream",
                OneVolume.class,
                (_, responses) -> {
                    responses.accept(new OneVolume("a"));
                    responses.accept(new OneVolume("b"));
                    throw new StorageException(ErrorCode.UNAVAILABLE, "no server answers");
                });
        List<String> received = new ArrayList<>();
        CallFailure failure =
                assertThrows(
                        CallFailure.class,
                        () ->
                                stream(
                                        directory,
                                        bytes ->
                                                received.add(
                                                        Messages.decode(OneVolume.class, bytes)
                                                                .volume()),
                                        () -> {}));
        assertEquals(Status.UNAVAILABLE, failure.status());
        assertEquals(List.of("a", "b"), received);
    }

    @Test
    void anEndlessStreamStopsWhenItsCallerLeaves(@TempDir Path directory) {
        CompletableFuture<Status> ended = new CompletableFuture<>();
        OneVolume response = new OneVolume("x".repeat(1000));
        methods.addStream(
                "Test/Stream",
                OneVolume.class,
                (_, responses) -> {
                    try {
                        while (true) {
                            responses.accept(response);
                        }
                    } catch (CallFailure e) {
                        ended.complete(e.status());
                        throw e;
                    }
                });
        assertThrows(
                CancellationException.class,
                () ->
                        stream(
                                directory,
                                _ -> {
                                    throw new CancellationException();
                                },
                                ended::join));
        assertEquals(Status.CANCELLED, ended.join());
    }
}
