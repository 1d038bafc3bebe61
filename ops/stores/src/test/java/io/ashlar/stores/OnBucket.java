package io.ashlar.stores;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A bucket on loopback, and settings that name nothing outside the test. */
@Timeout(300)
abstract class OnBucket {

    static final Duration FOREVER = Duration.ofHours(1);
    static final Duration INSTANT = Duration.ofNanos(1);

    /** Retries at once, and no time limit is ever reached. */
    static final RetryLimits UNLIMITED =
            new RetryLimits(FOREVER, FOREVER, FOREVER, INSTANT, INSTANT, FOREVER);

    final Map<String, String> environment = new HashMap<>();
    final List<String> warnings = new CopyOnWriteArrayList<>();
    private final List<ObjectStore> opened = new ArrayList<>();

    @TempDir Path home;
    BucketServer server;

    @BeforeEach
    void startBucket() throws IOException {
        server = new BucketServer("vault");
        environment.put("HOME", home.toString());
        environment.put("AWS_ENDPOINT_URL", server.url());
        environment.put("AWS_ACCESS_KEY_ID", "me");
        environment.put("AWS_SECRET_ACCESS_KEY", "secret");
    }

    @AfterEach
    void stopBucket() {
        opened.forEach(ObjectStore::close);
        server.close();
    }

    ObjectStore open() {
        return open(UNLIMITED);
    }

    ObjectStore open(RetryLimits limits) {
        return open("s3://vault/nightly/", limits);
    }

    ObjectStore open(String address, RetryLimits limits) {
        ObjectStore store =
                new S3Stores(Map.copyOf(environment), limits, warnings::add)
                        .open(URI.create(address));
        opened.add(store);
        return store;
    }

    static void fails(ErrorCode code, Executable work, String... words) {
        StorageException e = assertThrows(StorageException.class, work);
        assertEquals(code, e.code(), e::toString);
        for (String word : words) {
            assertTrue(e.toString().contains(word), () -> "no '" + word + "' in " + e);
        }
    }
}
