package io.ashlar.dataplane.nvme.auth;

import io.ashlar.common.psk.KeyText;
import java.util.Optional;

/**
 * The DH-HMAC-CHAP secrets that a host and the servers share.
 *
 * @param host what the host proves
 * @param controller what a controller proves if the host asks for it
 * @param managed whether the cluster manages them. Unlike a line of the secrets file, they are then
 *     not asked for inside TLS, and their removal closes the connections that used them
 */
public record Credentials(Secret host, Optional<Secret> controller, boolean managed) {

    /**
     * Parses managed credentials.
     *
     * @throws IllegalArgumentException with a predicate that contains no part of a secret
     */
    public static Credentials parse(String hostSecret, Optional<String> controllerSecret) {
        return new Credentials(Secret.parse(hostSecret), controllerSecret.map(Secret::parse), true);
    }

    /** Returns the text of a random secret. */
    public static String generateSecret() {
        return "DHHC-1:01:" + KeyText.generate() + ":";
    }
}
