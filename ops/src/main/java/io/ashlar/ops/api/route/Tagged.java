package io.ashlar.ops.api.route;

/** A result whose response has the header {@code ETag}. */
public interface Tagged {
    /** The entity tag, with its quotes. */
    String etag();
}
