package io.ashlar.stores;

import io.ashlar.common.objects.ObjectStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/** The requests about the versions of the objects under a prefix of a versioned bucket. */
record S3Versions(S3Client client, Retries retries, String bucket, String prefix) {

    /** A version of an object, or a delete marker, which has no size. */
    record Version(
            ObjectStore.Entry entry,
            String id,
            boolean isMarker,
            boolean isCurrent,
            Optional<String> etag) {
        boolean hasContentOf(Version other) {
            return id.equals(other.id)
                    || (etag.isPresent()
                            && etag.equals(other.etag)
                            && entry.bytes() == other.entry.bytes());
        }
    }

    /**
     * Amazon lists whole seconds, and the SDK loses the order between versions and delete markers.
     * Within one second, a deletion far more often follows a write than precedes it.
     */
    private static final Comparator<Version> NEWEST_FIRST =
            Comparator.comparing(Version::isCurrent)
                    .thenComparing(version -> version.entry.modified())
                    .thenComparing(Version::isMarker)
                    .reversed();

    /**
     * Passes on the versions of each object whose name has a prefix, with the current one first. It
     * keeps only about one page of the listing in memory.
     */
    void forEachObject(String start, Consumer<List<Version>> consumer) {
        TreeMap<String, List<Version>> pending = new TreeMap<>();
        forEachPage(
                listing(start),
                page -> {
                    List<Version> versions = page.versions().stream().map(this::version).toList();
                    List<Version> markers =
                            page.deleteMarkers().stream().map(this::marker).toList();
                    Set<String> mayContinue = new HashSet<>();
                    for (List<Version> some : List.of(versions, markers)) {
                        some.forEach(one ->
                                pending.computeIfAbsent(one.entry.name(), _ -> new ArrayList<>())
                                        .add(one));
                        if (!some.isEmpty()) {
                            mayContinue.add(some.getLast().entry.name());
                        }
                    }
                    for (String name : List.copyOf(pending.keySet())) {
                        if (!page.isTruncated()
                                || (!mayContinue.isEmpty() && !mayContinue.contains(name))) {
                            consumer.accept(sorted(Objects.requireNonNull(pending.remove(name))));
                        }
                    }
                });
    }

    private static List<Version> sorted(List<Version> versions) {
        versions.sort(NEWEST_FIRST);
        if (!versions.getFirst().isCurrent) {
            throw S3Bodies.wrongResponse(
                    "the server has not listed the current version of "
                            + versions.getFirst().entry.name());
        }
        return versions;
    }

    /** Lists the top-level directories that have had an object at any time. */
    List<String> directories() {
        Set<String> names = new TreeSet<>();
        forEachPage(
                listing("").delimiter("/"),
                page ->
                        // A server that ignores the delimiter returns versions instead of prefixes.
                        Stream.concat(
                                        page.commonPrefixes().stream().map(CommonPrefix::prefix),
                                        page.versions().stream().map(ObjectVersion::key))
                                .map(this::name)
                                .filter(name -> name.indexOf('/') > 0)
                                .forEach(name -> names.add(name.substring(0, name.indexOf('/')))));
        return List.copyOf(names);
    }

    private Version version(ObjectVersion listed) {
        String name = name(listed.key());
        return new Version(
                new ObjectStore.Entry(
                        name,
                        required(listed.size(), name),
                        required(listed.lastModified(), name),
                        S3Store.isArchive(listed.storageClassAsString())),
                required(listed.versionId(), name),
                /* isMarker= */ false,
                Boolean.TRUE.equals(listed.isLatest()),
                Optional.ofNullable(listed.eTag()));
    }

    private Version marker(DeleteMarkerEntry listed) {
        String name = name(listed.key());
        Instant modified = required(listed.lastModified(), name);
        return new Version(
                new ObjectStore.Entry(name, 0, modified, /* archived= */ false),
                required(listed.versionId(), name),
                /* isMarker= */ true,
                Boolean.TRUE.equals(listed.isLatest()),
                Optional.empty());
    }

    private String name(String key) {
        S3Store.checkKey(key, prefix);
        return key.substring(prefix.length());
    }

    private static <T> T required(@Nullable T value, String name) {
        if (value == null) {
            throw S3Bodies.wrongResponse(
                    "the list lacks the id, size or time of a version of " + name);
        }
        return value;
    }

    private ListObjectVersionsRequest.Builder listing(String start) {
        return ListObjectVersionsRequest.builder()
                .bucket(bucket)
                .prefix(prefix + start)
                .encodingType(EncodingType.URL);
    }

    /** An incomplete listing is rejected, because the omitted objects would count as absent. */
    private void forEachPage(
            ListObjectVersionsRequest.Builder listing,
            Consumer<ListObjectVersionsResponse> consumer) {
        Set<String> positions = new HashSet<>();
        while (true) {
            ListObjectVersionsRequest request = listing.build();
            ListObjectVersionsResponse page =
                    retries.run(
                            S3Operation.LIST_VERSIONS,
                            request.prefix(),
                            _ -> client.listObjectVersions(request));
            if (page.isTruncated() == null) {
                throw S3Bodies.wrongResponse("the server's response is not a list of versions");
            }
            if (page.isTruncated()
                    && (page.nextKeyMarker() == null
                            || !positions.add(
                                    page.nextKeyMarker() + " " + page.nextVersionIdMarker()))) {
                throw S3Bodies.wrongResponse(
                        "the server sent a truncated list of versions without a new marker");
            }
            consumer.accept(page);
            if (!page.isTruncated()) {
                return;
            }
            listing.keyMarker(page.nextKeyMarker())
                    .versionIdMarker(
                            Optional.ofNullable(page.nextVersionIdMarker())
                                    .filter(id -> !id.isEmpty())
                                    .orElse(null));
        }
    }

    /** Has the server copy a version to a new, current one. */
    void copyToCurrent(Version version) {
        String key = prefix + version.entry.name();
        CopyObjectRequest copy =
                CopyObjectRequest.builder()
                        .sourceBucket(bucket)
                        .sourceKey(key)
                        .sourceVersionId(version.id)
                        .destinationBucket(bucket)
                        .destinationKey(key)
                        .build();
        S3Store.checkVersion(
                version.id,
                retries.run(S3Operation.COPY_VERSION, key, _ -> client.copyObject(copy))
                        .copySourceVersionId());
    }

    void removeMarker(Version marker) {
        String key = prefix + marker.entry.name();
        retries.run(
                S3Operation.DELETE_MARKER,
                key,
                _ ->
                        client.deleteObject(
                                delete -> delete.bucket(bucket).key(key).versionId(marker.id)));
    }
}
