package io.ashlar.ops.cluster;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.TokenRow;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;

/**
 * Creates, lists, renews and revokes API tokens. The metadata group sees only the hash of a secret.
 */
public record Tokens(MetadataClient metadata) {
    private static final String SECRET_PREFIX = "ashlar_";
    private static final int SECRET_BYTES = 32;

    /**
     * By default, snapshots may hold all data of full volumes, and as much again in older versions.
     */
    private static final int SNAPSHOT_FACTOR = 2;

    /** A new token with its secret, which cannot be read again. */
    public record Created(TokenRow token, String secret) {

        /** Omits the secret. */
        @Override
        public String toString() {
            return "token " + token.name();
        }
    }

    /** See {@link Command.CreateToken}. */
    public record Request(String name, Role role, String prefix, Quota quota, Duration lifetime) {}

    /** Returns the SHA-256 of a secret, in lower-case hex. */
    public static String hash(String secret) {
        return Sha256.hex(secret.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Creates a token, and limits the data in its snapshots if only the size of its volumes is
     * limited.
     */
    public Created createWithDefault(Request request, StorageQuota storage) {
        if (request.role != Role.VOLUMES
                || request.quota.bytes() == 0
                || storage.storedBytes() > 0) {
            return create(request, storage);
        }
        long snapshotBytes =
                SNAPSHOT_FACTOR * Math.min(request.quota.bytes(), Long.MAX_VALUE / SNAPSHOT_FACTOR);
        return create(request, new StorageQuota(0, storage.snapshots(), snapshotBytes));
    }

    /** Creates a token with a random secret. */
    public Created create(Request request, StorageQuota storage) {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        String secret = SECRET_PREFIX + HexFormat.of().formatHex(random);
        Command create =
                new Command.CreateToken(
                        request.name,
                        hash(secret),
                        request.role,
                        request.prefix,
                        request.quota,
                        request.lifetime,
                        storage);
        return new Created(
                metadata.submit(create, Answer.Tokens.class).tokens().getFirst(), secret);
    }

    /** Lists all tokens, including expired ones. */
    public Answer.Tokens list() {
        return metadata.ask(new Query.ListTokens(), Answer.Tokens.class);
    }

    /** See {@link Command.RenewToken}. */
    public TokenRow renew(String name, boolean force) {
        return metadata.submit(new Command.RenewToken(name, force), Answer.Tokens.class)
                .tokens()
                .getFirst();
    }

    /** Revokes a token. No change is made with it after this returns. */
    public void revoke(String name) {
        metadata.submit(new Command.RevokeToken(name), Answer.Done.class);
    }
}
