package io.ashlar.exporter;

import com.sun.net.httpserver.Authenticator;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpPrincipal;
import java.net.HttpURLConnection;
import java.util.function.BooleanSupplier;

/**
 * Fails scrapes until the daemon has started, so that Prometheus counts it as down. It is an
 * authenticator because Prometheus' HTTP server accepts no other request filter.
 */
final class StartGate extends Authenticator {

    private static final HttpPrincipal ANONYMOUS = new HttpPrincipal("anonymous", "");

    private final BooleanSupplier started;

    StartGate(BooleanSupplier started) {
        this.started = started;
    }

    @Override
    public Result authenticate(HttpExchange exchange) {
        boolean probe = exchange.getHttpContext().getPath().equals("/");
        return probe || started.getAsBoolean()
                ? new Success(ANONYMOUS)
                : new Failure(HttpURLConnection.HTTP_UNAVAILABLE);
    }
}
