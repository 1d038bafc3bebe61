package io.ashlar.ops.action;

import io.ashlar.common.api.Internal;
import io.ashlar.common.crypt.Sha256;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;

/** Creates, lists and revokes API tokens. The metadata group sees only the hash of a secret. */
@Internal
public final class Tokens {
    private static final String SECRET_PREFIX = "ashlar_";
    private static final int SECRET_BYTES = 32;

    /** A new token with its secret, which cannot be read again. */
    public record Created(TokenRow token, String secret) {

        /** Omits the secret. */
        @Override
        public String toString() {
            return "token " + token.name();
        }
    }

    private final MetadataClient metadata;

    public Tokens(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /** Returns the SHA-256 of a secret, in lower-case hex. */
    public static String hash(String secret) {
        return Sha256.hex(secret.getBytes(StandardCharsets.UTF_8));
    }

    /** Creates a token with a random secret. See {@link Command.CreateToken}. */
    public Created create(String name, Role role, String prefix, Quota quota, Duration lifetime) {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        String secret = SECRET_PREFIX + HexFormat.of().formatHex(random);
        Command create = new Command.CreateToken(name, hash(secret), role, prefix, quota, lifetime);
        return new Created(
                Answers.expect(metadata.submit(create), Answer.Tokens.class).tokens().getFirst(),
                secret);
    }

    /** Lists all tokens, including expired ones. */
    public Answer.Tokens list() {
        return Answers.expect(metadata.ask(new Query.ListTokens()), Answer.Tokens.class);
    }

    /** Revokes a token. No change is made with it after this returns. */
    public void revoke(String name) {
        Answers.expect(metadata.submit(new Command.RevokeToken(name)), Answer.Done.class);
    }
}
