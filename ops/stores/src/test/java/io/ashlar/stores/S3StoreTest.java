package io.ashlar.stores;

import static io.ashlar.stores.BucketServer.contents;
import static io.ashlar.stores.BucketServer.error;
import static io.ashlar.stores.BucketServer.text;
import static io.ashlar.stores.BucketServer.truncated;
import static io.ashlar.stores.BucketServer.withHeader;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import com.sun.net.httpserver.HttpHandler;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.objects.ObjectStore;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The operations and their error codes, also with servers that break the protocol. */
class S3StoreTest extends OnBucket {

    private ObjectStore store;

    @BeforeEach
    void openStore() {
        store = open();
    }

    private List<String> methods() {
        return server.requests().stream().map(BucketServer.Request::method).toList();
    }

    private List<String> names(String prefix) {
        return store.list(prefix).stream().map(ObjectStore.Entry::name).toList();
    }

    private List<String> stored(int count) {
        List<String> names = IntStream.range(0, count).mapToObj(i -> "db/" + i).toList();
        names.forEach(name -> server.objects().put("nightly/" + name, new byte[0]));
        return names;
    }

    private static HttpHandler page(String xml) {
        return text(200, "<ListBucketResult>" + xml + "</ListBucketResult>");
    }

    @Test
    void keepsObjectsUnderAPrefix() {
        store.write("db/a", new byte[] {1, 2, 3, 4});
        assertEquals(List.of("nightly/db/a"), List.copyOf(server.objects().keySet()));
        assertArrayEquals(new byte[] {1, 2, 3, 4}, store.read("db/a"));
        assertArrayEquals(new byte[] {2, 3}, store.read("db/a", 1, 2));
        store.delete("db/a");
        fails(ErrorCode.NOT_FOUND, () -> store.read("db/a"), "s3://vault/nightly/db/a");
        fails(ErrorCode.NOT_FOUND, () -> store.read("db/a", 1, 2));
    }

    @Test
    void keepsEmptyObjects() {
        store.write("db/lock-a.b_c", new byte[0]);
        assertArrayEquals(new byte[0], store.read("db/lock-a.b_c"));
        assertEquals(0, store.list("db/lock").getFirst().bytes());
    }

    @Test
    void aShortObjectIsCorrupt() {
        store.write("a", new byte[4]);
        fails(ErrorCode.CORRUPT, () -> store.read("a", 3, 2), "truncated");
        fails(ErrorCode.CORRUPT, () -> store.read("a", 4, 2), "truncated");
        server.next(1, text(200, ""));
        fails(ErrorCode.CORRUPT, () -> store.read("a", 0, 2), "truncated");
    }

    @Test
    void acceptsOnlyTheRangeThatWasAskedFor() {
        server.next(4, text(200, "abcd"));
        fails(ErrorCode.UNAVAILABLE, () -> store.read("a", 1, 2), "ignores the Range");
        fails(ErrorCode.UNAVAILABLE, () -> store.read("a", 4, 4), "ignores the Range");
        fails(ErrorCode.UNAVAILABLE, () -> store.read("a", 0, 2), "ignores the Range");
        assertArrayEquals(new byte[] {'a', 'b', 'c', 'd'}, store.read("a", 0, 4));
        server.next(3, withHeader("Content-Range", "bytes 0-1/9", text(206, "ab")));
        fails(ErrorCode.UNAVAILABLE, () -> store.read("a", 2, 2), "bytes 0-1/9");
        fails(ErrorCode.UNAVAILABLE, () -> store.read("a", 0, 3), "bytes 0-1/9");
        fails(ErrorCode.UNAVAILABLE, () -> store.read("a"), "a part");
        server.next(1, withHeader("Content-Range", "bytes 0-1/9", text(206, "abc")));
        fails(ErrorCode.UNAVAILABLE, () -> store.read("a", 0, 2), "more than 2 bytes");
    }

    @Test
    void readsAChunkedBody() {
        server.next(
                1,
                exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(new byte[] {1, 2});
                });
        assertArrayEquals(new byte[] {1, 2}, store.read("a"));
    }

    @Test
    void listsAllPages() {
        for (String name : List.of("db/1", "db/2", "db/3", "db/4", "db/5 +%\u0001", "other/1")) {
            server.objects().put("nightly/" + name, new byte[3]);
        }
        assertEquals(List.of("db/1", "db/2", "db/3", "db/4", "db/5 +%\u0001"), names("db/"));
        assertEquals(3, store.list("db/").getFirst().bytes());
    }

    @ParameterizedTest
    @CsvSource({
        "GLACIER, true",
        "DEEP_ARCHIVE, true",
        "GLACIER_IR, false",
        "STANDARD_IA, false",
        "INTELLIGENT_TIERING, false",
        "A_TIER_OF_MINIO, false",
    })
    void aListingShowsWhetherAnObjectIsArchived(String storageClass, boolean archived) {
        String element = "<StorageClass>" + storageClass + "</StorageClass>";
        String object = contents("nightly/a", 1).replace("<Size>", element + "<Size>");
        server.next(1, page(object + "<IsTruncated>false</IsTruncated>"));
        assertEquals(archived, store.list("").getFirst().archived());
    }

    @Test
    void listsDirectoriesWithoutTheirObjects() {
        stored(100);
        for (String key : List.of("nightly//x", "nightly/a/b/c", "nightly/file", "weekly/z/1")) {
            server.objects().put(key, new byte[0]);
        }
        assertEquals(List.of("a", "db"), store.directories());
        assertEquals(3, server.requests().size());
    }

    @Test
    void anIncompleteListIsAFailure() {
        server.next(1, page(contents("nightly/a", 1) + "<IsTruncated>true</IsTruncated>"));
        fails(ErrorCode.UNAVAILABLE, () -> store.list(""), "continuation token");
        server.next(2, page(contents("nightly/a", 1) + truncated("same")));
        fails(ErrorCode.UNAVAILABLE, store::directories, "continuation token");
        server.next(1, page(contents("weekly/a", 1) + "<IsTruncated>false</IsTruncated>"));
        fails(ErrorCode.UNAVAILABLE, () -> store.list(""), "outside the prefix");
        server.next(1, text(200, "<html><body>It works</body></html>"));
        fails(ErrorCode.UNAVAILABLE, () -> store.list(""), "AWS_ENDPOINT_URL");
        server.next(1, text(200, ""));
        fails(ErrorCode.UNAVAILABLE, () -> store.list(""), "AWS_ENDPOINT_URL");
    }

    @Test
    void deletesInBatchesOfAThousand() {
        store.deleteAll(List.of());
        store.deleteAll(stored(2001));
        assertEquals(Set.of(), server.objects().keySet());
        assertEquals(List.of("POST", "POST", "POST"), methods());
    }

    @Test
    void deletesSinglyWhatABatchDoesNotConfirm() {
        List<String> names = stored(4);
        server.next(
                1,
                text(
                        200,
                        """
                        <DeleteResult><Deleted><Key>nightly/db/0</Key></Deleted>
                        <Error><Key>nightly/db/1</Key><Code>NoSuchKey</Code></Error>
                        <Error><Key>nightly/db/2</Key><Code>InternalError</Code></Error>
                        </DeleteResult>
                        """));
        store.deleteAll(names);
        assertEquals(Set.of("nightly/db/0", "nightly/db/1"), server.objects().keySet());
    }

    @Test
    void reportsAKeyThatABatchCannotDelete() {
        String denied = "<Error><Key>nightly/db/0</Key><Code>AccessDenied</Code></Error>";
        server.next(1, text(200, "<DeleteResult>" + denied + "</DeleteResult>"));
        server.next(1, error(403, "AccessDenied", "Access Denied"));
        fails(ErrorCode.UNAVAILABLE, () -> store.deleteAll(stored(1)), "db/0", "s3:DeleteObject");
    }

    @Test
    void deletesSinglyWhereTheServerHasNoBatches() {
        server.next(1, error(501, "NotImplemented", ""));
        store.deleteAll(stored(2));
        store.deleteAll(stored(1));
        assertEquals(Set.of(), server.objects().keySet());
        assertEquals(List.of("POST", "DELETE", "DELETE", "DELETE"), methods());
    }

    @Test
    void repeatsAWriteOnceThatIsAnsweredAsNotImplemented() {
        server.next(1, error(501, "NotImplemented", ""));
        store.write("a", new byte[1]);
        server.next(2, error(501, "NotImplemented", ""));
        fails(ErrorCode.UNAVAILABLE, () -> store.write("b", new byte[1]), "501");
    }

    @Test
    void onlyAReadReportsAMissingObject() {
        server.next(3, error(404, "NoSuchKey", ""));
        store.delete("a");
        fails(ErrorCode.UNAVAILABLE, () -> store.list("a"));
        fails(ErrorCode.UNAVAILABLE, () -> store.write("a", new byte[1]));
    }

    @ParameterizedTest
    @CsvSource({
        "404, NoSuchBucket, UNAVAILABLE, bucket 'vault' does not exist",
        "403, InvalidAccessKeyId, UNAVAILABLE, credentials are refused; check AWS_ACCESS_KEY_ID",
        "403, SignatureDoesNotMatch, UNAVAILABLE, AWS_SECRET_ACCESS_KEY",
        "403, AccessDenied, UNAVAILABLE, s3:GetObject",
        "403, RequestTimeTooSkewed, UNAVAILABLE, set the clock",
        "400, AuthorizationHeaderMalformed, UNAVAILABLE, not in region us-east-1; set AWS_REGION",
        "403, InvalidObjectState, IO, archived",
    })
    void namesTheCauseOfARefusalWithoutRetrying(
            int status, String error, ErrorCode code, String cause) {
        server.next(1, error(status, error, "no"));
        fails(code, () -> store.read("a"), cause);
        assertEquals(1, server.requests().size());
    }

    @ParameterizedTest
    @CsvSource({
        "507, XMinioStorageFull, Storage backend has reached its minimum free drive threshold",
        "400, XMinioAdminBucketQuotaExceeded, Bucket quota exceeded",
        "403, QuotaExceeded, ''",
        "403, AccessDenied, Forbidden: Bucket size quota is reached",
    })
    void aFullStoreHasNoSpace(int status, String error, String message) {
        server.next(1, error(status, error, message));
        fails(ErrorCode.NO_SPACE, () -> store.write("a", new byte[1]), error);
    }

    @Test
    void namesTheBucketsRegion() {
        server.next(
                1,
                withHeader(
                        "x-amz-bucket-region", "eu-west-1", error(301, "PermanentRedirect", "")));
        fails(ErrorCode.UNAVAILABLE, () -> store.list(""), "AWS_REGION", "to eu-west-1");
    }

    @Test
    void aWebServersNotFoundIsNoMissingObject() {
        server.next(1, text(404, "<html>Not Found</html>"));
        fails(ErrorCode.UNAVAILABLE, () -> store.read("a"), "not an S3 response");
    }

    @Test
    void doesNotCopyLargeBodies() {
        byte[] pack = new byte[32 << 20];
        HttpHandler discard =
                exchange -> {
                    exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
                    exchange.sendResponseHeaders(200, -1);
                };
        HttpHandler send =
                exchange -> {
                    exchange.sendResponseHeaders(200, pack.length);
                    for (int at = 0; at < pack.length; at += 8192) {
                        exchange.getResponseBody().write(pack, at, 8192);
                    }
                };
        store.write("a", new byte[1]);
        store.read("a");
        server.next(1, discard);
        long writing = allocatedBy(() -> store.write("a", pack));
        assertTrue(writing < pack.length / 2, writing + " bytes");
        server.next(1, send);
        long reading = allocatedBy(() -> store.read("a"));
        assertTrue(reading < pack.length * 3L / 2, reading + " bytes");
    }

    private static long allocatedBy(Runnable work) {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long before = threads.getTotalThreadAllocatedBytes();
        work.run();
        return threads.getTotalThreadAllocatedBytes() - before;
    }

    @Test
    void anAddressNamesABucket() {
        assertThrows(
                IllegalArgumentException.class, () -> new S3Stores().open(URI.create("s3:///x")));
    }
}
