package io.ashlar.metadata.raft.metrics;

import io.ashlar.common.metrics.Meaning;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.Map;

/** The leader's metric for one API token. */
record TokenSample(
        @Meaning("When the token expires, in seconds since 1970.") long expiryTimestampSeconds) {

    static Map<String, TokenSample> of(TablesView tables) {
        Map<String, TokenSample> all = new HashMap<>();
        tables.tokens()
                .scan((_, token) ->
                        all.put(token.name(), new TokenSample(token.expiresAtMillis() / 1000)));
        return all;
    }
}
