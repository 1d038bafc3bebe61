package io.ashlar.ops.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Sends requests to an API instance with one token. Bodies may use ' in place of ". */
public record ApiClient(String url, Map<String, String> headers) {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** A response. */
    public record Reply(int status, String text, HttpHeaders headers) {

        public JsonNode json() {
            try {
                return Json.MAPPER.readTree(text);
            } catch (JacksonException e) {
                throw new AssertionError(text, e);
            }
        }

        /** Checks the status, and returns the body. */
        public JsonNode expect(int wanted) {
            assertEquals(wanted, status, text);
            return json();
        }

        /**
         * Checks that this is a problem document with the status, the code and a part of the text.
         */
        public void expectProblem(int wanted, String code, String detail) {
            JsonNode problem = expect(wanted);
            assertEquals(
                    Optional.of("application/problem+json"), headers.firstValue("Content-Type"));
            assertEquals(wanted, problem.get("status").asInt());
            assertEquals(code, problem.get("code").asString(), text);
            assertTrue(problem.get("detail").asString().contains(detail), text);
        }
    }

    public static ApiClient of(String url, String token) {
        return new ApiClient(
                url,
                Map.of("Authorization", "Bearer " + token, "Content-Type", "application/json"));
    }

    public ApiClient with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new ApiClient(url, all);
    }

    public ApiClient withKey(String key) {
        return with("Idempotency-Key", key);
    }

    /** Sends a request of the form {@code METHOD PATH}, or {@code METHOD PATH BODY}. */
    public Reply send(String request) {
        String[] parts = request.split(" ", 3);
        return send(
                parts[0],
                parts[1],
                (parts.length > 2 ? parts[2] : "").replace("'", "\"").getBytes(UTF_8));
    }

    public Reply send(String method, String path, byte[] body) {
        HttpResponse<String> response =
                exchange(method, path, body, HttpResponse.BodyHandlers.ofString());
        return new Reply(response.statusCode(), response.body(), response.headers());
    }

    /** Opens a stream, whose lines the caller must close. */
    public HttpResponse<Stream<String>> stream(String path) {
        return exchange("GET", path, new byte[0], HttpResponse.BodyHandlers.ofLines());
    }

    private <T> HttpResponse<T> exchange(
            String method, String path, byte[] body, HttpResponse.BodyHandler<T> reader) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + path))
                        .timeout(LIMIT)
                        .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        try {
            return HTTP.send(request.build(), reader);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Reads all pages of a list. */
    public List<JsonNode> list(String path) {
        List<JsonNode> items = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page =
                    send("GET " + path + (path.contains("?") ? "&" : "?") + "cursor=" + cursor)
                            .expect(200);
            page.get("items").forEach(items::add);
            cursor = page.path("next").asString();
        } while (!cursor.isEmpty());
        return items;
    }

    /** Reads one field of each item of a list. */
    public List<String> list(String path, String field) {
        return list(path).stream().map(item -> item.get(field).asString()).toList();
    }

    /** Polls a job until it no longer runs. */
    public JsonNode await(JsonNode job) {
        long start = System.nanoTime();
        JsonNode now = job;
        while (now.get("state").asString().equals("running")) {
            assertTrue(System.nanoTime() - start < LIMIT.toNanos(), now.toString());
            LockSupport.parkNanos(10_000_000);
            now = send("GET /v1/jobs/" + job.get("id").asString()).expect(200);
        }
        return now;
    }
}
