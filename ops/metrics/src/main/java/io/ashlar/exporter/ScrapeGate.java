package io.ashlar.exporter;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Authenticator;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpPrincipal;
import java.net.HttpURLConnection;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Refuses scrapes that lack the bearer token, if there is one. It also fails them until the daemon
 * has started, so that Prometheus counts it as down. Probes always pass.
 */
final class ScrapeGate extends Authenticator {

    private static final HttpPrincipal ANONYMOUS = new HttpPrincipal("anonymous", "");

    private final BooleanSupplier started;
    private final Optional<String> token;

    ScrapeGate(BooleanSupplier started, Optional<String> token) {
        this.started = started;
        this.token = token;
    }

    @Override
    public Result authenticate(HttpExchange exchange) {
        if (exchange.getHttpContext().getPath().equals("/")) {
            return new Success(ANONYMOUS);
        }
        if (token.isPresent() && !presents(exchange, token.get())) {
            exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
            return new Failure(HttpURLConnection.HTTP_UNAUTHORIZED);
        }
        return started.getAsBoolean()
                ? new Success(ANONYMOUS)
                : new Failure(HttpURLConnection.HTTP_UNAVAILABLE);
    }

    private static boolean presents(HttpExchange exchange, String token) {
        String given = exchange.getRequestHeaders().getFirst("Authorization");
        byte[] expected = ("Bearer " + token.strip()).getBytes(UTF_8);
        return given != null && MessageDigest.isEqual(expected, given.getBytes(UTF_8));
    }
}
