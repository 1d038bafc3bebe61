package io.ashlar.ops.api;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TokenCacheTest {

    private static final TokenRow TOKEN =
            new TokenRow(
                    1, "ci", "hash", Role.VIEWER, "", Quota.NONE, 0, 60_000, Optional.empty(), 0);

    private final List<TokenRow> tokens = new ArrayList<>(List.of(TOKEN));
    private long nanos;
    private int queries;
    private boolean down;
    private final List<String> renewed = new ArrayList<>();
    private final TokenCache cache =
            new TokenCache(this::list, renewed::add, () -> nanos, Runnable::run);

    private Answer.Tokens list() {
        queries++;
        if (down) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "down");
        }
        return new Answer.Tokens(
                List.copyOf(tokens),
                Collections.nCopies(tokens.size(), Quota.NONE),
                nanos / 1_000_000);
    }

    private Optional<TokenRow> findAfter(long millis) {
        nanos += millis * 1_000_000;
        return cache.find("hash");
    }

    @Test
    void answersFromItsCopyForASecond() {
        assertEquals(Optional.of(TOKEN), findAfter(0));
        assertEquals(Optional.of(TOKEN), findAfter(999));
        assertEquals(1, queries);
    }

    @Test
    void refusesARevokedTokenAfterThreeSeconds() {
        findAfter(0);
        tokens.clear();

        assertEquals(Optional.empty(), findAfter(3001));
    }

    @Test
    void acceptsNoTokenFromAnOldCopyWhileTheGroupIsDown() {
        findAfter(0);
        down = true;

        assertEquals(Optional.of(TOKEN), findAfter(2000));
        assertFails(ErrorCode.UNAVAILABLE, () -> findAfter(1001));
    }

    @Test
    void acceptsANewTokenAtOnce() {
        tokens.clear();
        findAfter(0);
        tokens.add(TOKEN);

        assertEquals(Optional.of(TOKEN), findAfter(100));
    }

    @Test
    void asksForARenewalThatIsDueOnceAMinute() {
        tokens.set(
                0,
                new TokenRow(
                                1,
                                "ci",
                                "hash",
                                Role.VIEWER,
                                "",
                                Quota.NONE,
                                0,
                                600_000,
                                Optional.empty(),
                                0)
                        .renewedAt(0));
        findAfter(59_000);
        assertEquals(List.of(), renewed);
        findAfter(1000);
        findAfter(59_000);
        assertEquals(List.of("ci"), renewed);
        findAfter(1000);
        assertEquals(List.of("ci", "ci"), renewed);
    }

    @Test
    void refusesATokenFromTheMomentThatItExpires() {
        assertEquals(Optional.of(TOKEN), findAfter(59_999));
        assertEquals(Optional.empty(), findAfter(1));
    }
}
