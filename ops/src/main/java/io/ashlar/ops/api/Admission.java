package io.ashlar.ops.api;

import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.api.http.HttpRefusal;
import java.util.HashMap;
import java.util.Map;

/** Bounds the requests in flight, in total and for each token. Thread-safe. */
final class Admission {

    private final int total;
    private final int perToken;
    private final Map<Long, Integer> byToken = new HashMap<>();
    private int inFlight;

    Admission(int total, int perToken) {
        this.total = total;
        this.perToken = perToken;
    }

    /** Runs a request, or throws an {@link HttpRefusal} at once if a limit is reached. */
    void run(TokenRow token, Runnable request) {
        enter(token);
        try {
            request.run();
        } finally {
            leave(token);
        }
    }

    private synchronized void enter(TokenRow token) {
        if (byToken.getOrDefault(token.id(), 0) == perToken) {
            throw HttpRefusal.tooMany(
                    "token '%s' has its maximum of %d requests in flight"
                            .formatted(token.name(), perToken));
        }
        if (inFlight == total) {
            throw HttpRefusal.tooMany(
                    "this API instance has its maximum of %d requests in flight".formatted(total));
        }
        byToken.merge(token.id(), 1, Integer::sum);
        inFlight++;
    }

    private synchronized void leave(TokenRow token) {
        byToken.computeIfPresent(token.id(), (_, count) -> count == 1 ? null : count - 1);
        inFlight--;
    }

    synchronized int inFlight() {
        return inFlight;
    }
}
