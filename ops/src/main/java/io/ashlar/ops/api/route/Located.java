package io.ashlar.ops.api.route;

/** A result that has a URL of its own, which a response of status 201 or 202 names. */
public interface Located {

    /** The path of the resource. */
    String location();
}
