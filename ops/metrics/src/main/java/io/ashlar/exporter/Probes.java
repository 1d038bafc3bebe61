package io.ashlar.exporter;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.ashlar.common.metrics.Readiness;
import io.prometheus.metrics.exporter.httpserver.DefaultHandler;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Answers the liveness and readiness probes. Other paths get Prometheus' start page. */
final class Probes implements HttpHandler {

    private final HttpHandler startPage = new DefaultHandler("/metrics");
    private final Readiness readiness;

    Probes(Readiness readiness) {
        this.readiness = readiness;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        switch (exchange.getRequestURI().getPath()) {
            case "/livez" -> answer(exchange, Optional.empty());
            case "/readyz" -> answer(exchange, readiness.obstacle());
            default -> startPage.handle(exchange);
        }
    }

    private static void answer(HttpExchange exchange, Optional<String> obstacle)
            throws IOException {
        int status =
                obstacle.isPresent()
                        ? HttpURLConnection.HTTP_UNAVAILABLE
                        : HttpURLConnection.HTTP_OK;
        byte[] body = (obstacle.orElse("ok") + "\n").getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(status, -1);
            } else {
                exchange.sendResponseHeaders(status, body.length);
                exchange.getResponseBody().write(body);
            }
        }
    }
}
