package io.ashlar.ops.api.route;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.api.http.HttpRefusal;
import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.cluster.Precondition;
import java.util.Optional;
import java.util.stream.Stream;

/** Evaluates the header {@code If-Match}. A path below a volume takes that volume's ETag. */
final class Preconditions {
    static final String HEADER = "If-Match";

    private Preconditions() {}

    static boolean applyTo(String template) {
        return template.startsWith("/v1/volumes/{volume}");
    }

    /** Returns the request's precondition. Weak tags never match. */
    static Optional<Precondition> of(Request request, Optional<String> volume) {
        return request.header(HEADER)
                .filter(tags -> !tags.equals("*"))
                .map(tags ->
                        new Precondition(
                                volume.orElseThrow(() -> failed("this resource has no ETag")),
                                Stream.of(tags.split(","))
                                        .map(tag -> tag.strip().replace("\"", ""))
                                        .toList()));
    }

    /** Throws the refusal with status 412 if the precondition is not met now. */
    static void check(Precondition condition, MetadataClient metadata) {
        if (!condition.isMet(metadata)) {
            throw failed("volume '" + condition.volume() + "' has changed");
        }
    }

    private static HttpRefusal failed(String cause) {
        return new HttpRefusal(
                412, ErrorCode.CONFLICT, HEADER + " does not match, because " + cause);
    }
}
