package io.ashlar.ops.kubernetes.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.StringValue;
import csi.v1.Csi.GetMetadataDeltaRequest;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.grpc.CallFailure;
import io.ashlar.grpc.UnixServer;
import io.ashlar.ops.kubernetes.CsiRequests;
import io.ashlar.ops.kubernetes.UnixClient;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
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

    private static final String METHOD = "csi.v1.SnapshotMetadata/GetMetadataDelta";

    private final Methods methods = new Methods();

    private void stream(Path directory, Consumer<byte[]> responses, Runnable afterwards) {
        Path socket = directory.resolve("s");
        try (UnixServer _ = UnixServer.start(socket, methods);
                UnixClient client = new UnixClient(socket, LIMIT)) {
            try {
                client.stream(METHOD, new byte[0], responses);
            } finally {
                afterwards.run();
            }
        }
    }

    @Test
    void aStreamThatFailsMidwayEndsWithTheError(@TempDir Path directory) {
        methods.addStream(
                GetMetadataDeltaRequest.parser(),
                (_, responses) -> {
                    responses.accept(StringValue.of("a"));
                    responses.accept(StringValue.of("b"));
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
                                                        CsiRequests.parse(
                                                                        StringValue.parser(), bytes)
                                                                .getValue()),
                                        () -> {}));
        assertEquals(Status.UNAVAILABLE, failure.status());
        assertEquals(List.of("a", "b"), received);
    }

    @Test
    void aMalformedRequestIsRefused() {
        methods.addStream(GetMetadataDeltaRequest.parser(), (_, _) -> {});
        for (String bytes : List.of("0a05", "0a02c328", "07", "ffffffffffffffffffffff")) {
            CallFailure failure =
                    assertThrows(
                            CallFailure.class,
                            () ->
                                    CsiRequests.call(
                                            methods, METHOD, HexFormat.of().parseHex(bytes)));
            assertEquals(Status.INVALID_ARGUMENT, failure.status(), bytes);
        }
    }

    @Test
    void anEndlessStreamStopsWhenItsCallerLeaves(@TempDir Path directory) {
        CompletableFuture<Status> ended = new CompletableFuture<>();
        StringValue response = StringValue.of("x".repeat(1000));
        methods.addStream(
                GetMetadataDeltaRequest.parser(),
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
