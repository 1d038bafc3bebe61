package io.ashlar.ops.api;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.TokenRow;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates tokens against a recent copy of the cluster's token list. A copy is never used for
 * longer than {@link #MAX_AGE}, which bounds how long a revoked token works. While the metadata
 * group does not answer, no token works. It also renews the tokens that are in use. Thread-safe.
 */
final class TokenCache {

    static final Duration MAX_AGE = Duration.ofSeconds(3);

    /** A copy of this age is replaced in the background, so that busy callers never wait. */
    private static final Duration REFRESH_AGE = Duration.ofSeconds(1);

    /** Bounds the queries that callers with wrong tokens can cause. */
    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

    /** Bounds the attempts to renew a token, which fail during an upgrade. */
    private static final Duration RENEWAL_RETRY = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(TokenCache.class);

    /**
     * The tokens by their hashes.
     *
     * @param askedAtNanos when the query was sent
     * @param nowMillis the leader's clock in the answer
     */
    private record Copy(Map<String, TokenRow> tokens, long askedAtNanos, long nowMillis) {}

    private final Supplier<Answer.Tokens> query;
    private final Consumer<String> renew;

    /** When the renewals of the last minute began, by the tokens' ids. */
    private final Map<Long, Long> renewals = new ConcurrentHashMap<>();

    private final LongSupplier clock;
    private final Executor background;
    private volatile Optional<Copy> latest = Optional.empty();
    private CompletableFuture<?> refresh = CompletableFuture.completedFuture(true);

    /** {@code clock} is monotonic, in nanoseconds. {@code renew} takes a token's name. */
    TokenCache(
            Supplier<Answer.Tokens> query,
            Consumer<String> renew,
            LongSupplier clock,
            Executor background) {
        this.query = query;
        this.renew = renew;
        this.clock = clock;
        this.background = background;
    }

    /**
     * Returns the token with this hash, unless it is unknown, revoked or expired.
     *
     * @throws StorageException {@code UNAVAILABLE} if the copy is too old and cannot be replaced
     */
    Optional<TokenRow> find(String hash) {
        long now = clock.getAsLong();
        Copy copy = copySince(now - MAX_AGE.toNanos());
        if (!copy.tokens.containsKey(hash)) {
            copy = copySince(now); // the token may be newer than the copy
        } else if (now - copy.askedAtNanos > REFRESH_AGE.toNanos()) {
            var _ = refresh();
        }
        long nowMillis =
                copy.nowMillis
                        + TimeUnit.NANOSECONDS.toMillis(clock.getAsLong() - copy.askedAtNanos);
        Optional<TokenRow> found =
                Optional.ofNullable(copy.tokens.get(hash))
                        .filter(token -> !token.expired(nowMillis));
        found.filter(token -> token.renewalDue(nowMillis))
                .ifPresent(token -> startRenewal(token, now));
        return found;
    }

    private void startRenewal(TokenRow token, long nowNanos) {
        renewals.values().removeIf(began -> nowNanos - began >= RENEWAL_RETRY.toNanos());
        if (renewals.putIfAbsent(token.id(), nowNanos) == null) {
            background.execute(() -> {
                try {
                    renew.accept(token.name());
                } catch (StorageException e) {
                    LOG.warn("cannot renew token {}: {}", token.name(), e.getMessage());
                }
            });
        }
    }

    private Copy copySince(long nanos) {
        while (true) {
            Optional<Copy> recent = latest.filter(copy -> copy.askedAtNanos - nanos >= 0);
            if (recent.isPresent()) {
                return recent.get();
            }
            try {
                refresh().join();
            } catch (CompletionException e) {
                // The caller is not authenticated, so the message does not name the peers.
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "cannot check the token: the metadata group does not answer, or runs a version without tokens",
                        e);
            }
        }
    }

    /** Starts a query, unless one is in flight. */
    private synchronized CompletableFuture<?> refresh() {
        if (refresh.isDone()) {
            refresh = CompletableFuture.runAsync(this::load, background);
        }
        return refresh;
    }

    private void load() {
        latest.ifPresent(copy ->
                LockSupport.parkNanos(
                        copy.askedAtNanos + MIN_INTERVAL.toNanos() - clock.getAsLong()));
        long askedAt = clock.getAsLong();
        Answer.Tokens answer = query.get();
        Map<String, TokenRow> byHash =
                answer.tokens().stream().collect(Collectors.toMap(TokenRow::hash, token -> token));
        latest = Optional.of(new Copy(byHash, askedAt, answer.nowMillis()));
    }
}
