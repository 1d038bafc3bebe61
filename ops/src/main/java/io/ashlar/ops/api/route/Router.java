package io.ashlar.ops.api.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.api.http.HttpRefusal;
import io.ashlar.ops.api.http.Problem;
import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.api.http.Responder;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the route of a request, and runs it. Immutable. */
public final class Router {

    private record Entry(List<String> template, Route route) {}

    private final List<Entry> entries;

    public Router(List<Route> routes) {
        entries =
                routes.stream()
                        .map(route -> new Entry(segments(route.declared().path), route))
                        .toList();
    }

    static List<String> segments(String path) {
        return List.of(path.split("/", -1));
    }

    /**
     * Returns the name of the parameter that a segment such as <code>{volume}</code> stands for.
     */
    static Optional<String> parameterOf(String segment) {
        return segment.startsWith("{")
                ? Optional.of(segment.substring(1, segment.length() - 1))
                : Optional.empty();
    }

    /** Answers a request, or throws an {@code HttpRefusal} or a {@code StorageException}. */
    public void serve(Request request, Caller caller, Responder responder) {
        List<String> path = segments(request.path()).stream().map(Router::decode).toList();
        List<String> allowed = new ArrayList<>();
        for (Entry entry : entries) {
            Optional<Map<String, String>> parameters = match(entry.template, path);
            if (parameters.isPresent()) {
                String method = entry.route.declared().method;
                if (request.isServedBy(method)) {
                    entry.route.serve(request, parameters.get(), caller, responder);
                    return;
                }
                allowed.add(method);
            }
        }
        if (allowed.isEmpty()) {
            responder.send(Problem.unknownRoute().response());
            return;
        }
        if (allowed.contains("GET")) {
            allowed.add("HEAD");
        }
        String methods = String.join(", ", allowed);
        throw new HttpRefusal(
                405,
                ErrorCode.INVALID,
                "this path takes only " + methods,
                Map.of("Allow", methods));
    }

    private static Optional<Map<String, String>> match(List<String> template, List<String> path) {
        if (template.size() != path.size()) {
            return Optional.empty();
        }
        Map<String, String> parameters = new HashMap<>();
        for (int i = 0; i < path.size(); i++) {
            Optional<String> name = parameterOf(template.get(i));
            if (name.isPresent() && !path.get(i).isEmpty()) {
                parameters.put(name.get(), path.get(i));
            } else if (!template.get(i).equals(path.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(parameters);
    }

    private static String decode(String segment) {
        try {
            return URLDecoder.decode(
                    segment.replace("+", "%2B"), UTF_8); // '+' is no space in a path
        } catch (IllegalArgumentException _) {
            throw new StorageException(
                    ErrorCode.INVALID, "the path has malformed percent-encoding");
        }
    }
}
