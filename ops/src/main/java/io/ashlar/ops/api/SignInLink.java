package io.ashlar.ops.api;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.ops.api.http.HttpRefusal;
import io.ashlar.ops.cluster.Tokens;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * A random code that a browser can exchange once for an administrator's token. Only {@code ashlar
 * dev} issues one. Thread-safe.
 */
final class SignInLink {
    private static final String TOKEN = "dev-console";
    private static final Duration LIFETIME = Duration.ofDays(365);

    private final Tokens tokens;
    private Optional<String> hash = Optional.empty();

    SignInLink(Tokens tokens) {
        this.tokens = tokens;
    }

    synchronized String issue() {
        String code = UUID.randomUUID().toString();
        hash = Optional.of(Tokens.hash(code));
        return code;
    }

    /** Returns the secret of a new token, which replaces that of an earlier link. */
    synchronized String redeem(String code) {
        if (hash.filter(Tokens.hash(code)::equals).isEmpty()) {
            throw new HttpRefusal(
                    401,
                    ErrorCode.DENIED,
                    "this link has been used, or is from an earlier start: sign in with a token");
        }
        if (tokens.list().tokens().stream().anyMatch(token -> token.name().equals(TOKEN))) {
            tokens.revoke(TOKEN);
        }
        String secret =
                tokens.create(
                                new Tokens.Request(TOKEN, Role.ADMIN, "", Quota.NONE, LIFETIME),
                                StorageQuota.NONE)
                        .secret();
        hash = Optional.empty();
        return secret;
    }
}
