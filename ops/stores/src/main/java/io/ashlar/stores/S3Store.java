package io.ashlar.stores;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.common.objects.Protection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * An object store that keeps its objects in an S3 bucket, under a common key prefix. Each request
 * goes through {@link Retries}.
 */
final class S3Store implements ObjectStore {
    private static final int DELETE_BATCH = 1000;
    private static final String NO_SUCH_KEY = "NoSuchKey";

    private final S3Client client;
    private final SdkHttpClient http;
    private final Retries retries;
    private final String bucket;
    private final String prefix;
    private final S3Locks locks;

    private volatile boolean deletesInBatches = true;
    private volatile boolean lastWriteHadNoVersion;

    /**
     * Creates a store, which closes both clients when it is closed. {@code prefix} is empty or ends
     * with a slash.
     */
    S3Store(S3Client client, SdkHttpClient http, Retries retries, String bucket, String prefix) {
        this.client = client;
        this.http = http;
        this.retries = retries;
        this.bucket = bucket;
        this.prefix = prefix;
        this.locks = new S3Locks(client, retries, bucket, () -> lastWriteHadNoVersion);
    }

    @Override
    public byte[] read(String name) {
        return readVersion(name, null);
    }

    @Override
    public byte[] read(String name, long offset, int length) {
        return readVersion(name, null, offset, length);
    }

    /** Reads a version of an object; without an id, the current one. */
    byte[] readVersion(String name, @Nullable String version) {
        return get(request(name, version).build(), S3Bodies::whole);
    }

    byte[] readVersion(String name, @Nullable String version, long offset, int length) {
        if (length == 0) {
            return new byte[0]; // HTTP has no empty range
        }
        return get(
                request(name, version)
                        .range("bytes=" + offset + "-" + (offset + length - 1))
                        .build(),
                (body, attempt) -> S3Bodies.range(body, offset, length, attempt));
    }

    private GetObjectRequest.Builder request(String name, @Nullable String version) {
        return GetObjectRequest.builder().bucket(bucket).key(prefix + name).versionId(version);
    }

    private byte[] get(
            GetObjectRequest request,
            BiFunction<ResponseInputStream<GetObjectResponse>, Attempt, byte[]> reader) {
        return retries.run(
                request.versionId() == null ? S3Operation.READ : S3Operation.READ_VERSION,
                request.key(),
                attempt -> {
                    ResponseInputStream<GetObjectResponse> body = client.getObject(request);
                    byte[] bytes = reader.apply(body, attempt);
                    checkVersion(request.versionId(), body.response().versionId());
                    return bytes;
                });
    }

    static void checkVersion(@Nullable String wanted, @Nullable String used) {
        if (wanted != null && used != null && !wanted.equals(used)) {
            throw S3Bodies.wrongResponse(
                    "the server used version %s instead of %s".formatted(used, wanted));
        }
    }

    /**
     * Sends an MD5 checksum. S3 Object Lock requires a checksum, and MD5 is the only one that all
     * servers support.
     */
    @Override
    public void write(String name, byte[] bytes) {
        PutObjectRequest put =
                PutObjectRequest.builder()
                        .bucket(bucket)
                        .key(prefix + name)
                        .contentMD5(Md5Utils.md5AsBase64(bytes))
                        .build();
        PutObjectResponse response =
                retries.run(
                        S3Operation.WRITE,
                        put.key(),
                        attempt -> client.putObject(put, body(bytes, attempt)));
        lastWriteHadNoVersion = response.versionId() == null;
    }

    private static RequestBody body(byte[] bytes, Attempt attempt) {
        return RequestBody.fromContentProvider(
                () -> attempt.body(bytes), bytes.length, "application/octet-stream");
    }

    @Override
    public List<Entry> list(String start) {
        List<Entry> entries = new ArrayList<>();
        forEachPage(
                listing(prefix + start),
                page -> {
                    for (S3Object object : page.contents()) {
                        String name = object.key().substring(prefix.length());
                        entries.add(
                                new Entry(
                                        name,
                                        object.size(),
                                        object.lastModified(),
                                        isArchive(object.storageClassAsString())));
                    }
                });
        entries.sort(Comparator.comparing(Entry::name));
        return Collections.unmodifiableList(entries);
    }

    /** Other classes, such as GLACIER_IR, give immediate access. */
    static boolean isArchive(@Nullable String storageClass) {
        return "GLACIER".equals(storageClass) || "DEEP_ARCHIVE".equals(storageClass);
    }

    @Override
    public List<String> directories() {
        Set<String> names = new TreeSet<>();
        Consumer<String> add =
                key -> {
                    int slash = key.indexOf('/', prefix.length());
                    if (slash > prefix.length()) {
                        names.add(key.substring(prefix.length(), slash));
                    }
                };
        forEachPage(
                listing(prefix).delimiter("/"),
                page -> {
                    page.commonPrefixes().forEach(common -> add.accept(common.prefix()));
                    // A server that ignores the delimiter returns objects instead of prefixes.
                    page.contents().forEach(object -> add.accept(object.key()));
                });
        return List.copyOf(names);
    }

    /**
     * Builds a list request. It asks for URL-encoded keys, because the key of a stray object may
     * have characters that XML cannot represent.
     */
    private ListObjectsV2Request.Builder listing(String start) {
        return ListObjectsV2Request.builder()
                .bucket(bucket)
                .prefix(start)
                .encodingType(EncodingType.URL);
    }

    private void forEachPage(
            ListObjectsV2Request.Builder listing, Consumer<ListObjectsV2Response> consumer) {
        Set<String> tokens = new HashSet<>();
        while (true) {
            ListObjectsV2Request request = listing.build();
            ListObjectsV2Response page =
                    retries.run(
                            S3Operation.LIST,
                            request.prefix(),
                            _ -> checked(client.listObjectsV2(request), request.prefix(), tokens));
            consumer.accept(page);
            if (!page.isTruncated()) {
                return;
            }
            tokens.add(page.nextContinuationToken());
            listing.continuationToken(page.nextContinuationToken());
        }
    }

    /**
     * Validates one page of a listing. An incomplete listing must be rejected, because callers
     * would treat the omitted objects as absent.
     */
    private static ListObjectsV2Response checked(
            ListObjectsV2Response page, String start, Set<String> usedTokens) {
        if (page.isTruncated() == null) {
            throw S3Bodies.wrongResponse(
                    "the response is not a list of objects; check AWS_ENDPOINT_URL or"
                            + " endpoint_url");
        }
        String token = Optional.ofNullable(page.nextContinuationToken()).orElse("");
        if (page.isTruncated() && (token.isEmpty() || usedTokens.contains(token))) {
            throw S3Bodies.wrongResponse(
                    "the server sent a truncated list without a new continuation token");
        }
        for (S3Object object : page.contents()) {
            checkKey(object.key(), start);
            if (object.size() == null || object.lastModified() == null) {
                throw S3Bodies.wrongResponse("the list lacks the size or time of " + object.key());
            }
        }
        for (CommonPrefix common : page.commonPrefixes()) {
            checkKey(common.prefix(), start);
        }
        return page;
    }

    static void checkKey(@Nullable String key, String start) {
        if (key == null || !key.startsWith(start)) {
            throw S3Bodies.wrongResponse("the server listed a key outside the prefix: " + key);
        }
    }

    @Override
    public void delete(String name) {
        deleteKey(prefix + name);
    }

    private void deleteKey(String key) {
        retries.run(
                S3Operation.DELETE,
                key,
                _ -> {
                    try {
                        client.deleteObject(delete -> delete.bucket(bucket).key(key));
                    } catch (S3Exception e) {
                        if (!S3Failures.code(e).equals(NO_SUCH_KEY)) {
                            throw e;
                        }
                    }
                    return key;
                });
    }

    /**
     * Deletes objects in batches, and then individually deletes each key that the batch response
     * did not confirm. The individual request retries a transient failure, reports a permanent one,
     * and also works on servers without batch deletion.
     */
    @Override
    public void deleteAll(List<String> names) {
        for (int from = 0; from < names.size(); from += DELETE_BATCH) {
            List<String> keys =
                    names.subList(from, Math.min(names.size(), from + DELETE_BATCH)).stream()
                            .map(name -> prefix + name)
                            .toList();
            Set<String> gone = deletesInBatches ? deleteBatch(keys) : Set.of();
            keys.stream().filter(key -> !gone.contains(key)).forEach(this::deleteKey);
        }
    }

    /**
     * Sends one batch deletion, and returns the keys that the server confirms as deleted or absent.
     */
    private Set<String> deleteBatch(List<String> keys) {
        List<ObjectIdentifier> objects =
                keys.stream().map(key -> ObjectIdentifier.builder().key(key).build()).toList();
        DeleteObjectsRequest request =
                DeleteObjectsRequest.builder()
                        .bucket(bucket)
                        .delete(delete -> delete.objects(objects))
                        .build();
        try {
            DeleteObjectsResponse response =
                    retries.run(
                            S3Operation.DELETE,
                            keys.getFirst(),
                            _ -> client.deleteObjects(request));
            Set<String> gone = new HashSet<>();
            response.deleted().forEach(deleted -> gone.add(deleted.key()));
            response.errors().stream()
                    .filter(error -> NO_SUCH_KEY.equals(error.code()))
                    .forEach(error -> gone.add(error.key()));
            return Set.copyOf(gone);
        } catch (StorageException e) {
            if (e.getCause() instanceof Retries.Ended) {
                throw e;
            }
            deletesInBatches = false;
            return Set.of();
        }
    }

    @Override
    public Protection protection() {
        return locks.protection();
    }

    @Override
    public Instant lock(String name, Instant until, Protection protection) {
        return locks.extend(prefix + name, until, protection);
    }

    /** Without versioning, to undo a change would erase the object for good. */
    @Override
    public ObjectStore asOf(Instant time) {
        if (!locks.isVersioned()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "versioning is not enabled for bucket '%s', and --as-of needs it. If it was suspended, enable it again"
                            .formatted(bucket));
        }
        return new S3View(this, new S3Versions(client, retries, bucket, prefix), time);
    }

    @Override
    public void shortenRetriesWhile(BooleanSupplier othersWait) {
        retries.shortenWhile(othersWait);
    }

    @Override
    public void close() {
        client.close();
        http.close();
    }
}
