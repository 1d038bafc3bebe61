package io.ashlar.stores;

import static io.ashlar.stores.BucketServer.error;
import static io.ashlar.stores.BucketServer.text;
import static io.ashlar.stores.BucketServer.withHeader;
import static io.ashlar.stores.S3LocksTest.versioning;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.objects.ObjectStore;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A view of a bucket at second 10. Each version's id is its name and second. */
class S3ViewTest extends OnBucket {
    private static final String END = "<IsTruncated>false</IsTruncated>";
    private static final HttpHandler DONE = text(204, "");
    private static final HttpHandler COPIED =
            text(200, "<CopyObjectResult><ETag>x</ETag></CopyObjectResult>");

    private ObjectStore view;

    @BeforeEach
    void openView() {
        server.next(1, versioning("Enabled"));
        view = open().asOf(Instant.ofEpochSecond(10));
    }

    private static String fields(String name, int second, boolean current) {
        return "<Key>nightly/%s</Key><VersionId>%s%s</VersionId><IsLatest>%s</IsLatest><LastModified>%s</LastModified>"
                .formatted(name, name, second, current, Instant.ofEpochSecond(second));
    }

    private static String version(String name, int second, boolean current, String content) {
        return "<Version>%s<Size>%s</Size><ETag>%s</ETag></Version>"
                .formatted(fields(name, second, current), content.length(), content);
    }

    private static String marker(String name, int second, boolean current) {
        return "<DeleteMarker>" + fields(name, second, current) + "</DeleteMarker>";
    }

    private static String truncated(String name, int second) {
        return "<IsTruncated>true</IsTruncated><NextKeyMarker>nightly/%s</NextKeyMarker><NextVersionIdMarker>%s%s</NextVersionIdMarker>"
                .formatted(name, name, second);
    }

    private void page(String... elements) {
        server.next(
                1,
                text(
                        200,
                        "<ListVersionsResult>"
                                + String.join("", elements)
                                + "</ListVersionsResult>"));
    }

    /** The versions of "b" are on three pages. */
    private void pagesAfterAnAttack() {
        page(
                marker("a", 12, true),
                version("a", 1, false, "a"),
                version("b", 13, true, "evil"),
                truncated("b", 13));
        page(version("b", 10, false, "evil"), truncated("b", 10));
        page(
                version("b", 9, false, "bb"),
                version("b", 2, false, "older"),
                version("copied", 14, true, "same"),
                version("copied", 2, false, "same"),
                version("kept", 3, true, "k"),
                version("later", 11, true, "new"),
                marker("pruned", 4, true),
                version("pruned", 4, false, "p"),
                END);
    }

    private List<String> requestsFrom(int first) {
        return server.requests().stream()
                .skip(first)
                .map(request ->
                        (request.method()
                                        + " "
                                        + request.uri()
                                        + " "
                                        + request.header("x-amz-copy-source"))
                                .strip())
                .toList();
    }

    @Test
    void showsTheVersionsOfItsTime() {
        pagesAfterAnAttack();
        assertEquals(
                List.of("a 1", "b 2", "copied 4", "kept 1"),
                view.list("").stream().map(entry -> entry.name() + " " + entry.bytes()).toList());
        assertTrue(requestsFrom(2).getFirst().contains("version-id-marker=b13"));
        server.next(1, text(200, "bb"));
        assertArrayEquals(new byte[] {'b', 'b'}, view.read("b"));
        assertEquals(List.of("GET /vault/nightly/b?versionId=b9"), requestsFrom(4));
        page(version("later", 11, true, "new"), version("later2", 1, true, "x"), END);
        fails(ErrorCode.NOT_FOUND, () -> view.read("later"));
        fails(ErrorCode.INVALID, () -> view.write("b", new byte[0]), "read-only");
        fails(ErrorCode.INVALID, () -> view.deleteAll(List.of("b")), "read-only");
    }

    @Test
    void undoesChangesWithoutErasingData() {
        pagesAfterAnAttack();
        List<ObjectStore.Change> changes = view.laterChanges();
        List.of(DONE, COPIED, DONE).forEach(handler -> server.next(1, handler));
        changes.forEach(change -> change.undo().run());
        assertEquals(
                List.of(
                        "DELETE /vault/nightly/a?versionId=a12",
                        "PUT /vault/nightly/b vault/nightly/b?versionId=b9",
                        "DELETE /vault/nightly/later"),
                requestsFrom(4));
    }

    @Test
    void copiesAVersionIfItsDeleteMarkerCannotBeRemoved() {
        page(marker("a", 12, true), version("a", 1, false, "a"), END);
        server.next(1, error(403, "AccessDenied", ""));
        server.next(1, COPIED);
        view.laterChanges().getFirst().undo().run();
        assertEquals(List.of("PUT /vault/nightly/a vault/nightly/a?versionId=a1"), requestsFrom(3));
    }

    @Test
    void rejectsAnotherVersionThanItAskedFor() {
        page(version("b", 13, true, "evil"), version("b", 9, false, "good"), END);
        server.next(1, withHeader("x-amz-version-id", "b13", text(200, "evil")));
        fails(ErrorCode.UNAVAILABLE, () -> view.read("b"), "b13 instead of b9");
        server.next(1, error(404, "NoSuchVersion", ""));
        fails(ErrorCode.NOT_FOUND, () -> view.read("b"));
        page(version("b", 13, true, "evil"), version("b", 9, false, "good"), END);
        server.next(1, withHeader("x-amz-copy-source-version-id", "b13", COPIED));
        fails(
                ErrorCode.UNAVAILABLE,
                view.laterChanges().getFirst().undo()::run,
                "b13 instead of b9");
    }

    @Test
    void anIncompleteListIsAFailure() {
        page(version("a", 1, true, "a"), "<IsTruncated>true</IsTruncated>");
        fails(ErrorCode.UNAVAILABLE, view::laterChanges, "without a new marker");
        page(truncated("a", 1));
        page(truncated("a", 1));
        fails(ErrorCode.UNAVAILABLE, view::directories, "without a new marker");
        page(version("a", 1, false, "a"), END);
        fails(ErrorCode.UNAVAILABLE, () -> view.list(""), "the current version of a");
        page("<Version><Key>nightly/a</Key></Version>", END);
        fails(ErrorCode.UNAVAILABLE, () -> view.list(""), "lacks the id, size or time");
        page(version("a", 1, true, "a").replace("nightly", "weekly"), END);
        fails(ErrorCode.UNAVAILABLE, view::laterChanges, "outside the prefix");
        server.next(1, text(200, "<html><body>It works</body></html>"));
        fails(ErrorCode.UNAVAILABLE, view::laterChanges, "not a list of versions");
        server.next(1, error(403, "AccessDenied", ""));
        fails(ErrorCode.UNAVAILABLE, view::laterChanges, "s3:ListBucketVersions");
    }

    @Test
    void needsVersioning() {
        server.next(1, versioning("Suspended"));
        fails(ErrorCode.INVALID, () -> open().asOf(Instant.EPOCH), "versioning is not enabled");
    }
}
