package io.ashlar.common.objects;

import java.net.URI;

/** Opens object stores of one kind. It is loaded with {@code ServiceLoader}. */
public interface ObjectStores {

    /** Returns the URI scheme that it handles, for example {@code s3}. */
    String scheme();

    /** Opens a store, without sending a request to it. */
    ObjectStore open(URI address);

    /**
     * Opens a store with explicit settings. A kind of store that has no such settings ignores them.
     */
    default ObjectStore open(URI address, BucketSettings settings) {
        return open(address);
    }
}
