package io.ashlar.ops.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.api.http.Response;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.console.ConsoleSite;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;

/** Serves the web console under {@code /console/}. Its files are public, but its data is not. */
record ConsoleMount(ConsoleSite site, SignInLink link) {

    private static final String ROOT = "/console";

    /** Whether a request is for one of the console's files or for its data. */
    static boolean covers(Request request) {
        return request.isServedBy("GET") && request.path().startsWith(ROOT + "/");
    }

    /** Returns the response to a request that needs no token, if it is one for the console. */
    Optional<Response> file(Request request) {
        if (request.path().equals("/") || request.path().equals(ROOT)) {
            return Optional.of(
                    new Response(302, Map.of("Location", "console/"), ByteBuffer.allocate(0)));
        }
        return covers(request)
                ? site.file(inside(request)).map(content -> content.response(200, request))
                : Optional.empty();
    }

    /** Answers a request that redeems a sign-in link. */
    Optional<Response> signIn(Request request) {
        return request.header("Ashlar-Sign-In")
                .filter(_ -> request.isServedBy("POST") && request.path().equals(ROOT + "/sign-in"))
                .map(code ->
                        Response.of(200, "text/plain", link.redeem(code).getBytes(UTF_8))
                                .with(Map.of("Cache-Control", "no-store")));
    }

    Response data(Request request, TokenRow token) {
        Access.READ_CLUSTER.check(token);
        return site.data(inside(request))
                .map(content ->
                        content.response(200, request).with(Map.of("Cache-Control", "no-store")))
                .orElseThrow(() -> new StorageException(ErrorCode.NOT_FOUND, "not found"));
    }

    private static String inside(Request request) {
        return request.path().substring(ROOT.length());
    }
}
