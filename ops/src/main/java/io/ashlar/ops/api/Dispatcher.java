package io.ashlar.ops.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.api.http.HttpRefusal;
import io.ashlar.ops.api.http.Problem;
import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.api.http.Responder;
import io.ashlar.ops.api.http.Response;
import io.ashlar.ops.api.route.Bodies;
import io.ashlar.ops.api.route.Caller;
import io.ashlar.ops.api.route.OpenApi;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.api.route.Router;
import io.ashlar.ops.api.route.TokenClient;
import io.ashlar.ops.cluster.Tokens;
import io.ashlar.ops.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates each request, passes it to its route or to the console, and turns failures into
 * problem documents. It logs no part of a request. Thread-safe.
 */
final class Dispatcher {

    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
    private static final Pattern BEARER = Pattern.compile("(?i)bearer +(\\S+)");

    private final Map<String, byte[]> publicJson;
    private final Router router;
    private final ConsoleMount console;
    private final TokenCache tokens;
    private final Admission admission;
    private final BiFunction<TokenRow, String, TokenClient> clients;
    private final RequestAudit audit;
    private final Meter requests;
    private final Meter unauthenticated;
    private final Meter failures;

    Dispatcher(
            Map<String, List<Route>> routes,
            List<Route> unlisted,
            ConsoleMount console,
            TokenCache tokens,
            Admission admission,
            BiFunction<TokenRow, String, TokenClient> clients,
            RequestAudit audit,
            MetricRegistry metrics) {
        this.publicJson =
                Map.of(
                        "/healthz", "{}".getBytes(UTF_8),
                        "/openapi.json", (Json.text(OpenApi.of(routes)) + "\n").getBytes(UTF_8));
        this.router =
                new Router(
                        Stream.concat(
                                        routes.values().stream().flatMap(List::stream),
                                        unlisted.stream())
                                .toList());
        this.console = console;
        this.tokens = tokens;
        this.admission = admission;
        this.clients = clients;
        this.audit = audit;
        this.requests = metrics.meter("api.requests");
        this.unauthenticated = metrics.meter("api.unauthenticated");
        this.failures = metrics.meter("api.failures");
    }

    void handle(Request request, Responder out) {
        requests.mark();
        try {
            withoutToken(request).ifPresentOrElse(out::send, () -> withToken(request, out));
        } catch (HttpRefusal refusal) {
            refuse(request, out, refusal.response());
        } catch (StorageException e) {
            refuse(
                    request,
                    out,
                    Problem.of(Problem.codeOf(e), String.valueOf(e.getMessage())).response());
        } catch (RuntimeException e) {
            LOG.error("a request failed with an internal error", e);
            refuse(
                    request,
                    out,
                    Problem.of(ErrorCode.IO, "internal error: see the log of the API instance")
                            .response());
        }
    }

    private void refuse(Request request, Responder out, Response response) {
        if (response.status() == 401) {
            unauthenticated.mark();
            audit.unauthenticated(request);
        } else if (response.status() >= 500) {
            failures.mark();
        }
        out.send(response);
    }

    private Optional<Response> withoutToken(Request request) {
        if (!request.isServedBy("GET")) {
            return console.signIn(request);
        }
        return Optional.ofNullable(publicJson.get(request.path()))
                .map(json -> Response.of(200, Bodies.MEDIA_TYPE, json))
                .or(() -> console.file(request));
    }

    private void withToken(Request request, Responder out) {
        Matcher bearer = BEARER.matcher(request.header("Authorization").orElse(""));
        if (!bearer.matches()) {
            throw new HttpRefusal(
                    401,
                    ErrorCode.DENIED,
                    "send a token in the header 'Authorization: Bearer TOKEN'; 'ashlar token create' makes one");
        }
        String hash = Tokens.hash(bearer.group(1));
        TokenRow token =
                tokens.find(hash)
                        .orElseThrow(() ->
                                new HttpRefusal(
                                        401,
                                        ErrorCode.DENIED,
                                        "the token is unknown, revoked or expired"));
        audit.authenticated(request, token);
        try {
            admission.run(token, () -> serve(request, token, hash, out));
        } catch (StorageException e) {
            if (e.code() == ErrorCode.DENIED) {
                audit.denied(request, token, String.valueOf(e.getMessage()));
            }
            throw e;
        }
    }

    private void serve(Request request, TokenRow token, String hash, Responder out) {
        if (ConsoleMount.covers(request)) {
            out.send(console.data(request, token));
        } else {
            router.serve(
                    request,
                    new Caller(
                            token,
                            clients.apply(token, request.source()),
                            () -> tokens.find(hash).isPresent()),
                    out);
        }
    }
}
