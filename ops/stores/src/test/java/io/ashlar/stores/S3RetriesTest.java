package io.ashlar.stores;

import static io.ashlar.stores.BucketServer.error;
import static io.ashlar.stores.BucketServer.text;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.objects.ObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.core.exception.SdkClientException;

@Tag("long")
class S3RetriesTest extends OnBucket {

    private static final HttpHandler SLOW_DOWN = error(503, "SlowDown", "Reduce your rate");
    private static final HttpHandler RESET =
            _ -> {
                throw new IOException("reset");
            };
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final byte[] DATA = {1, 2, 3, 4};

    private static RetryLimits limits(Duration window, Duration shortWindow, Duration stall) {
        return new RetryLimits(window, shortWindow, stall, INSTANT, INSTANT, FOREVER);
    }

    /** Sends the first half of {@link #DATA}; 0 as the length means chunks. */
    private static HttpHandler half(int length, HttpHandler then) {
        return exchange -> {
            exchange.getResponseHeaders().set("Content-Range", "bytes 0-3/4");
            exchange.sendResponseHeaders(200, length);
            exchange.getResponseBody().write(DATA, 0, 2);
            exchange.getResponseBody().flush();
            then.handle(exchange);
        };
    }

    private static Retries threeAttemptsOrOneInTheShortWindow() {
        return new Retries(
                limits(FOREVER, Duration.ZERO, FOREVER),
                OptionalInt.of(3),
                new S3Failures("vault", "the server", "us-east-1"),
                () -> {},
                _ -> {});
    }

    private static void sendFailing(Retries retries) {
        retries.run(
                S3Operation.READ,
                "a",
                _ -> {
                    throw new UncheckedIOException(new IOException("reset"));
                });
    }

    @Test
    void theBackoffDoublesWithJitterUpToItsLimit() {
        assertEquals(
                List.of(200L, 400L, 800L, 1600L, 3200L, 6400L, 12_800L, 20_000L, 20_000L),
                IntStream.of(1, 2, 3, 4, 5, 6, 7, 8, 100_000)
                        .mapToObj(failures -> RetryLimits.DEFAULT.delay(failures, 1).toMillis())
                        .toList());
        assertEquals(400, RetryLimits.DEFAULT.delay(3, 0).toMillis());
    }

    /** The SDK's retry quota would end after 100 retries. */
    @Test
    void outlastsALongOutageWithOneWarning() {
        server.next(120, SLOW_DOWN);
        open().delete("a");
        assertEquals(121, server.requests().size());
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.getFirst().contains("503 SlowDown"), warnings::toString);
    }

    @Test
    void retriesThrottlingThatIsReportedWithStatus400() {
        List<String> codes =
                List.of(
                        "Throttling",
                        "ThrottlingException",
                        "KMS.ThrottlingException",
                        "RequestLimitExceeded",
                        "BandwidthLimitExceeded",
                        "LimitExceededException",
                        "PriorRequestNotComplete",
                        "RequestTimeoutException");
        codes.forEach(code -> server.next(1, error(400, code, "the request quota is exceeded")));
        open().write("a", DATA);
        assertEquals(codes.size() + 1, server.requests().size());
    }

    @Test
    void retriesEveryTransientFailureOfAWrite() {
        List<HttpHandler> failures =
                List.of(
                        SLOW_DOWN,
                        RESET,
                        error(500, "InternalError", ""),
                        text(502, "<html>Bad Gateway"),
                        text(404, "404 page not found"),
                        text(429, ""),
                        error(400, "RequestTimeout", ""),
                        error(400, "BadDigest", ""));
        failures.forEach(failure -> server.next(1, failure));
        open().write("a", DATA);
        assertArrayEquals(DATA, server.objects().get("nightly/a"));
        assertEquals(failures.size() + 1, server.requests().size());
    }

    @Test
    void readsABodyAgainThatWasCutShort() {
        ObjectStore store = open();
        store.write("a", DATA);
        for (int length : new int[] {DATA.length, 0}) {
            server.next(1, half(length, RESET));
            assertArrayEquals(DATA, store.read("a"));
            server.next(1, half(length, RESET));
            assertArrayEquals(DATA, store.read("a", 0, 4));
        }
        server.next(1, half(0, _ -> {}));
        assertArrayEquals(DATA, store.read("a", 0, 4));
        server.next(1, text(200, "<ListBucketResult><IsTruncated>false</IsTruncated><Cont"));
        assertEquals(1, store.list("").size());
    }

    @Test
    void retriesTransfersThatStall() {
        open().write("a", DATA);
        ObjectStore store = open(limits(FOREVER, FOREVER, SECOND));
        server.next(1, half(DATA.length, _ -> server.stall()));
        assertArrayEquals(DATA, store.read("a"));
        // More than the sockets' buffers hold, so the client blocks in a write.
        byte[] pack = new byte[32 << 20];
        server.next(1, _ -> server.stall());
        store.write("b", pack);
        assertArrayEquals(pack, server.objects().get("nightly/b"));
    }

    @Test
    void givesUpAfterTheWindow() {
        ObjectStore store = open(limits(Duration.ZERO, FOREVER, FOREVER));
        server.next(1, SLOW_DOWN);
        fails(ErrorCode.UNAVAILABLE, () -> store.deleteAll(List.of("a")), "SlowDown", "gave up");
        assertEquals(1, server.requests().size());
    }

    @Test
    void givesUpEarlyWhileOtherWorkWaits() {
        Retries retries =
                new Retries(
                        limits(FOREVER, FOREVER, INSTANT),
                        OptionalInt.of(100),
                        new S3Failures("vault", "the server", "us-east-1"),
                        () -> {},
                        _ -> {});
        AtomicInteger checks = new AtomicInteger();
        retries.shortenWhile(() -> checks.incrementAndGet() == 2);

        fails(ErrorCode.UNAVAILABLE, () -> sendFailing(retries), "after attempt 3 ");
    }

    @Test
    void retriesOneStallAlsoWhileOtherWorkWaits() {
        open().write("a", DATA);
        ObjectStore store = open(limits(FOREVER, FOREVER, SECOND));
        store.shortenRetriesWhile(() -> true);
        server.next(1, half(DATA.length, _ -> server.stall()));
        assertArrayEquals(DATA, store.read("a"));
    }

    @Test
    void maxAttemptsReplacesTheWindow() {
        environment.put("AWS_MAX_ATTEMPTS", "3");
        ObjectStore store = open(limits(Duration.ZERO, FOREVER, FOREVER));
        server.next(4, SLOW_DOWN);
        fails(ErrorCode.UNAVAILABLE, () -> store.delete("a"), "after attempt 3");
        assertEquals(3, server.requests().size());
    }

    /** Without a server: the short window also limits the wait for a response. */
    @Test
    void aStoreThatWasGivenUpOnHasTheShortWindowUntilItRecovers() {
        Retries retries = threeAttemptsOrOneInTheShortWindow();
        Executable failing = () -> sendFailing(retries);
        fails(ErrorCode.UNAVAILABLE, failing, "after attempt 1");
        for (int round = 0; round < 2; round++) {
            retries.run(S3Operation.READ, "a", _ -> DATA);
            fails(ErrorCode.UNAVAILABLE, failing, "after attempt 3");
            fails(ErrorCode.UNAVAILABLE, failing, "after attempt 1");
        }
    }

    @Test
    void aProcessThatShutsDownHasTheShortWindow() throws IOException, InterruptedException {
        Path output = home.resolve("output");
        Process process =
                new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/java",
                                "-cp",
                                System.getProperty("java.class.path"),
                                FailsInAShutdownHook.class.getName())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            process.waitFor();
        } finally {
            process.destroyForcibly();
        }
        String printed = Files.readString(output);
        assertTrue(printed.contains("gave up after attempt 1 "), printed);
    }

    static final class FailsInAShutdownHook {

        private FailsInAShutdownHook() {}

        public static void main(String[] args) {
            Retries retries = threeAttemptsOrOneInTheShortWindow();
            retries.run(S3Operation.READ, "a", _ -> DATA);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> sendFailing(retries)));
        }
    }

    @Test
    void anEndpointThatNeverAnsweredHasTheShortWindow() throws IOException {
        open().list(""); // loads the SDK's classes, which would count as waiting
        RetryLimits limits = limits(FOREVER, Duration.ZERO, FOREVER);
        server.next(1, _ -> server.stall());
        fails(ErrorCode.UNAVAILABLE, () -> open(limits).list(""), "AWS_ENDPOINT_URL");
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String url = "http://127.0.0.1:" + notListening.getLocalPort();
            environment.put("AWS_ENDPOINT_URL", url);
            fails(ErrorCode.UNAVAILABLE, () -> open(limits).read("a"), url, "AWS_ENDPOINT_URL");
        }
        assertEquals(List.of(), warnings);
    }

    @Test
    void namesAnUnknownHost() {
        RuntimeException unknown = SdkClientException.create("", new UnknownHostException("typo"));
        String message =
                new S3Failures("vault", "https://typo", "us-east-1")
                        .classify(S3Operation.LIST, "", unknown, true, false)
                        .message();
        assertTrue(message.contains("is unknown (typo); check AWS_ENDPOINT_URL"), message);
    }

    @Test
    void anInterruptEndsARequestAndClosesItsConnection() throws InterruptedException {
        Thread caller = Thread.currentThread();
        CountDownLatch closed = new CountDownLatch(1);
        server.next(
                1,
                exchange -> {
                    caller.interrupt();
                    try {
                        // The response goes on for as long as the client reads.
                        exchange.sendResponseHeaders(200, 0);
                        while (!Thread.currentThread().isInterrupted()) {
                            exchange.getResponseBody().write(' ');
                            exchange.getResponseBody().flush();
                        }
                    } catch (IOException _) {
                        closed.countDown();
                    }
                });
        fails(ErrorCode.UNAVAILABLE, () -> open().list(""), "interrupted");
        assertTrue(Thread.interrupted());
        closed.await();
    }

    @Test
    void anInterruptEndsAWaitForTheResponse() {
        Thread caller = Thread.currentThread();
        server.next(
                1,
                _ -> {
                    caller.interrupt();
                    server.stall();
                });
        fails(ErrorCode.UNAVAILABLE, () -> open().deleteAll(List.of("a")), "interrupted");
        assertTrue(Thread.interrupted());
        assertEquals(1, server.requests().size());
    }

    @Test
    void anInterruptEndsTheBackoff() throws InterruptedException, ExecutionException {
        Duration day = Duration.ofDays(1);
        ObjectStore store = open(new RetryLimits(day, day, day, FOREVER, FOREVER, FOREVER));
        server.next(1, SLOW_DOWN);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Thread caller =
                Thread.ofPlatform()
                        .uncaughtExceptionHandler((_, e) -> ended.completeExceptionally(e))
                        .start(() -> {
                            fails(ErrorCode.UNAVAILABLE, () -> store.read("a"), "interrupted");
                            ended.complete(null);
                        });
        while (caller.isAlive() && !isSleeping(caller)) {
            caller.join(10);
        }
        caller.interrupt();
        ended.get();
    }

    private static boolean isSleeping(Thread thread) {
        return List.of(thread.getStackTrace()).stream()
                .anyMatch(frame -> frame.getMethodName().equals("sleep"));
    }
}
