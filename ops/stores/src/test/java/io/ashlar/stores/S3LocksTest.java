package io.ashlar.stores;

import static io.ashlar.stores.BucketServer.error;
import static io.ashlar.stores.BucketServer.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.common.objects.Protection;
import io.ashlar.common.objects.Protection.Kind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reading a bucket's protection and extending locks, also if the server refuses or hangs. */
class S3LocksTest extends OnBucket {
    private static final Protection COMPLIANCE =
            new Protection(Kind.COMPLIANCE, Duration.ofDays(30));
    private static final Instant EARLIER = Instant.parse("2200-01-01T00:00:00Z");
    private static final Instant UNTIL = Instant.parse("2200-02-01T00:00:00Z");
    private static final HttpHandler DENIED = error(403, "AccessDenied", "");
    private static final HttpHandler NO_LOCK =
            error(404, "ObjectLockConfigurationNotFoundError", "");

    private final List<String> bodies = new CopyOnWriteArrayList<>();
    private final HttpHandler accept =
            exchange -> {
                bodies.add(
                        new String(
                                exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                BucketServer.answer(exchange, 200, new byte[0]);
            };
    private ObjectStore store;

    @BeforeEach
    void openStore() {
        store = open();
    }

    private void answer(HttpHandler... handlers) {
        List.of(handlers).forEach(handler -> server.next(1, handler));
    }

    private Protection protection(HttpHandler... handlers) {
        answer(handlers);
        return store.protection();
    }

    private static HttpHandler configuration(String retention) {
        return text(
                200,
                "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>%s</DefaultRetention></Rule></ObjectLockConfiguration>"
                        .formatted(retention));
    }

    static HttpHandler versioning(String status) {
        return text(
                200,
                "<VersioningConfiguration><Status>%s</Status></VersioningConfiguration>"
                        .formatted(status));
    }

    private static HttpHandler retention(String mode, Instant until) {
        return text(
                200,
                "<Retention><Mode>%s</Mode><RetainUntilDate>%s</RetainUntilDate></Retention>"
                        .formatted(mode, until));
    }

    @Test
    void readsTheProtectionOfABucket() {
        assertEquals(
                COMPLIANCE, protection(configuration("<Mode>COMPLIANCE</Mode><Days>30</Days>")));
        Protection governance =
                protection(configuration("<Mode>GOVERNANCE</Mode><Years>1</Years>"));
        assertEquals(new Protection(Kind.GOVERNANCE, Duration.ofDays(365)), governance);
        assertTrue(governance.description().contains("s3:BypassGovernanceRetention"));
        assertEquals(Kind.NO_RETENTION, protection(configuration("")).kind());
        assertEquals(
                Kind.NO_RETENTION,
                protection(configuration("<Mode>OTHER</Mode><Days>3</Days>")).kind());
        assertEquals(Kind.VERSIONS, protection(NO_LOCK, versioning("Enabled")).kind());
        assertEquals(Kind.NONE, protection(NO_LOCK, versioning("Suspended")).kind());
        HttpHandler unknown = error(501, "NotImplemented", "");
        assertEquals(Kind.NONE, protection(unknown, unknown).kind());
    }

    @Test
    void withoutPermissionTheProtectionIsUnknownUnlessWritesGetNoVersions() {
        answer(BucketServer.withHeader("x-amz-version-id", "v1", accept));
        store.write("a", new byte[1]);
        assertEquals(Kind.UNKNOWN, protection(DENIED).kind());
        store.write("a", new byte[1]);
        assertEquals(Kind.NONE, protection(DENIED, error(500, "InternalError", "")).kind());
    }

    @Test
    void anOutageDoesNotCountAsNoProtection() {
        environment.put("AWS_MAX_ATTEMPTS", "2");
        server.next(2, error(503, "SlowDown", ""));
        fails(ErrorCode.UNAVAILABLE, open()::protection, "gave up");
    }

    @Test
    void extendsALockInItsOwnModeAndNeverShortensIt() {
        answer(retention("GOVERNANCE", EARLIER), accept);
        assertEquals(EARLIER, store.lock("a", UNTIL, COMPLIANCE));
        answer(error(404, "NoSuchObjectLockConfiguration", ""), accept);
        assertEquals(Instant.EPOCH, store.lock("a", UNTIL, COMPLIANCE));
        answer(retention("COMPLIANCE", UNTIL));
        assertEquals(UNTIL, store.lock("a", EARLIER, COMPLIANCE));

        assertEquals(2, bodies.size());
        assertTrue(
                bodies.getFirst().contains("<Mode>GOVERNANCE</Mode><RetainUntilDate>" + UNTIL),
                bodies::toString);
        assertTrue(bodies.getLast().contains("COMPLIANCE"), bodies::toString);
    }

    @Test
    void aRefusedExtensionFailsUnlessAnotherProcessHasMadeIt() {
        answer(retention("COMPLIANCE", EARLIER), DENIED, retention("COMPLIANCE", EARLIER));
        fails(
                ErrorCode.UNAVAILABLE,
                () -> store.lock("a", UNTIL, COMPLIANCE),
                "s3:PutObjectRetention");
        answer(retention("COMPLIANCE", EARLIER), DENIED, retention("COMPLIANCE", UNTIL));
        assertEquals(EARLIER, store.lock("a", UNTIL, COMPLIANCE));
        answer(DENIED);
        fails(
                ErrorCode.UNAVAILABLE,
                () -> store.lock("a", UNTIL, COMPLIANCE),
                "s3:GetObjectRetention");
    }

    @Test
    void aDeletedObjectIsNotFound() {
        answer(error(404, "NoSuchKey", ""), error(405, "MethodNotAllowed", ""));
        fails(ErrorCode.NOT_FOUND, () -> store.lock("a", UNTIL, COMPLIANCE));
        fails(ErrorCode.NOT_FOUND, () -> store.lock("a", UNTIL, COMPLIANCE));
    }

    @Test
    void repeatsAnExtensionThatHangs() {
        ObjectStore impatient =
                open(
                        new RetryLimits(
                                FOREVER,
                                FOREVER,
                                Duration.ofSeconds(1),
                                INSTANT,
                                INSTANT,
                                FOREVER));
        answer(retention("COMPLIANCE", EARLIER), _ -> server.stall(), accept);
        impatient.lock("a", UNTIL, COMPLIANCE);
        assertEquals(1, bodies.size());
    }
}
