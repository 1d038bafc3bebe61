package io.ashlar.ops.api.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.api.http.Responder;
import io.ashlar.ops.api.http.Response;
import io.ashlar.ops.cluster.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One operation of the API: its method and path, who may use it, the shapes of its input and
 * output, and its handler. Start one with {@link #of}, and finish it with a method that takes the
 * handler.
 */
public final class Route {

    static final String STREAM_TYPE = "text/event-stream";
    static final String BINARY_TYPE = "application/octet-stream";

    /** Runs a checked request. */
    private interface Handler {
        void handle(Request request, Function<Object, Call> callWithBody, Responder responder);
    }

    private final Builder declared;
    private final int status;
    private final Handler handler;

    private Route(Builder declared, int status, Handler handler) {
        this.declared = declared;
        this.status = status;
        this.handler = handler;
    }

    /**
     * Starts the declaration of a route.
     *
     * @param target the method and the path, such as {@code GET /v1/volumes/{volume}}
     * @param id the operation's name, from which generators derive a method name
     */
    public static Builder of(String target, String id, Access access, String description) {
        String[] parts = target.split(" ", 2);
        return new Builder(parts[0], parts[1], id, access, description);
    }

    /** A route without its handler. */
    public static final class Builder {
        final String method;
        final String path;
        final String id;
        final Access access;
        final String description;
        final List<Parameter> query = new ArrayList<>();
        Optional<Shape> body = Optional.empty();
        Optional<Shape> result = Optional.empty();
        boolean streams;
        boolean binary;

        private Builder(String method, String path, String id, Access access, String description) {
            this.method = method;
            this.path = path;
            this.id = id;
            this.access = access;
            this.description = description;
        }

        /** Adds query parameters. */
        public Builder with(Parameter... parameters) {
            query.addAll(List.of(parameters));
            return this;
        }

        /** Answers a request without a body. */
        public <R extends Record> Route answers(int status, Class<R> type, Function<Call, R> work) {
            return answers(status, Shape.of(type), work);
        }

        private Route answers(int status, Shape shape, Function<Call, ?> work) {
            result = Optional.of(shape);
            return new Route(
                    this,
                    status,
                    (request, calls, out) ->
                            out.send(response(request, status, work.apply(calls.apply("")))));
        }

        /** Answers a request with a body. */
        public <B extends Record, R extends Record> Route answers(
                int status, Class<B> input, Class<R> type, BiFunction<Call, B, R> work) {
            result = Optional.of(Shape.of(type));
            return reading(
                    status, input, work, (request, value) -> response(request, status, value));
        }

        /** Answers a request that has a body with bytes. */
        public <B extends Record> Route sendsBytes(
                Class<B> input, BiFunction<Call, B, byte[]> work) {
            binary = true;
            return reading(200, input, work, (_, bytes) -> Response.of(200, BINARY_TYPE, bytes));
        }

        private <B, R> Route reading(
                int status,
                Class<B> input,
                BiFunction<Call, B, R> work,
                BiFunction<Request, R, Response> encode) {
            Shape shape = Shape.of(input);
            body = Optional.of(shape);
            return new Route(
                    this,
                    status,
                    (request, calls, out) -> {
                        B parsed = Bodies.read(request, shape, input);
                        out.send(encode.apply(request, work.apply(calls.apply(parsed), parsed)));
                    });
        }

        /** Answers with one page of a list. */
        public <R extends Record> Route lists(Class<R> item, Function<Call, Page<R>> work) {
            return with(Paging.CURSOR, Paging.LIMIT).answers(200, Shape.pageOf(item), work);
        }

        /** Makes a change, and answers with status 204. */
        public Route performs(Consumer<Call> work) {
            return new Route(
                    this,
                    204,
                    (_, calls, out) -> {
                        work.accept(calls.apply(""));
                        out.send(Response.NO_CONTENT);
                    });
        }

        /**
         * Answers with server-sent events.
         *
         * @param open checks the request, and returns what writes the events
         */
        public Route streams(Function<Call, Consumer<Responder>> open) {
            streams = true;
            return new Route(
                    this,
                    200,
                    (request, calls, out) -> {
                        Consumer<Responder> events = open.apply(calls.apply(""));
                        out.startStream(STREAM_TYPE);
                        if (!request.isHead()) {
                            events.accept(out);
                        }
                    });
        }
    }

    private static Response response(Request request, int status, Object result) {
        Response response =
                Response.of(status, Bodies.MEDIA_TYPE, Bodies.write(result).getBytes(UTF_8))
                        .with(
                                result instanceof Tagged tagged
                                        ? Map.of("ETag", tagged.etag())
                                        : Map.of());
        return status != 200 && result instanceof Located located
                ? response.with(Map.of("Location", proxyPrefix(request) + located.location()))
                : response;
    }

    /**
     * The path under which a reverse proxy serves the API. Any other value could name another host.
     */
    private static String proxyPrefix(Request request) {
        return request.header("X-Forwarded-Prefix")
                .filter(path -> path.matches("/[\\w.~%/-]*") && !path.contains("//"))
                .map(path -> path.replaceFirst("/$", ""))
                .orElse("");
    }

    /** The operation's name. */
    public String id() {
        return declared.id;
    }

    Builder declared() {
        return declared;
    }

    int status() {
        return status;
    }

    /** Whether the route changes something, and so takes an idempotency key. */
    boolean changes() {
        return !declared.method.equals("GET");
    }

    /** Checks a request's role, prefix, parameters and body, and then runs it. */
    void serve(Request request, Map<String, String> path, Caller caller, Responder responder) {
        declared.access.check(caller.token());
        if (path.containsKey("volume")) {
            Access.volume(caller.token(), path.get("volume"));
        }
        request.query().forEach((name, values) -> parameter(name).check(values));
        if (declared.body.isEmpty() && request.body().hasRemaining()) {
            throw new StorageException(ErrorCode.INVALID, "this request takes no body");
        }
        Optional<Precondition> condition =
                Preconditions.of(
                        request,
                        Optional.ofNullable(path.get("volume"))
                                .filter(_ -> Preconditions.applyTo(declared.path)));
        if (!changes()) {
            condition.ifPresent(wanted -> Preconditions.check(wanted, caller.client()));
        }
        try {
            handler.handle(
                    request,
                    body -> {
                        Optional<RequestKey> key = key(request, path, body, caller);
                        TokenClient cluster = caller.client().forRequest(key, condition);
                        return new Call(caller, request, declared.id, path, key, cluster);
                    },
                    responder);
        } catch (StorageException e) {
            // The metadata group checks a change's precondition, and refuses it like any conflict.
            if (e.code() == ErrorCode.CONFLICT) {
                condition.ifPresent(wanted -> Preconditions.check(wanted, caller.client()));
            }
            throw e;
        }
    }

    private Parameter parameter(String name) {
        return declared.query.stream()
                .filter(known -> known.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.INVALID,
                                "parameter '%s' is unknown; the known parameters are %s"
                                        .formatted(
                                                name,
                                                declared.query.stream()
                                                        .map(Parameter::name)
                                                        .toList())));
    }

    private Optional<RequestKey> key(
            Request request, Map<String, String> path, Object body, Caller caller) {
        return request.header(IdempotencyKeys.HEADER)
                .filter(_ -> changes())
                .map(header ->
                        IdempotencyKeys.of(
                                header,
                                caller.token().id(),
                                declared.id,
                                Bodies.write(List.of(path, request.query(), body))));
    }
}
