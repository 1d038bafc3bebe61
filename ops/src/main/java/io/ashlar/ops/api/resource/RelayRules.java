package io.ashlar.ops.api.resource;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.api.route.Access;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The types of metadata requests that a token may send, each with the access that it needs. All
 * other types are refused.
 *
 * @param <T> {@link Command} or {@link Query}
 */
final class RelayRules<T> {
    private final Map<Class<?>, Function<T, Answer>> rules = new HashMap<>();
    private final TokenRow token;

    RelayRules(TokenRow token) {
        this.token = token;
    }

    <R extends T> void allow(Class<R> type, Access access, Function<? super R, Answer> handler) {
        rules.put(
                type,
                request -> {
                    access.check(token);
                    return handler.apply(type.cast(request));
                });
    }

    boolean allows(Class<?> type) {
        return rules.containsKey(type);
    }

    Answer answer(T request) {
        return Optional.ofNullable(rules.get(request.getClass()))
                .orElseThrow(() -> refusal("the request " + request.getClass().getSimpleName()))
                .apply(request);
    }

    static StorageException refusal(String what) {
        return Access.refusal(what);
    }
}
