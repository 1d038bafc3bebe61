package io.ashlar.dataplane.nvme.auth;

import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.psk.TlsKey;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A host's key in the mapping tables. A host uses the TLS key or, without TLS, the DH-HMAC-CHAP
 * secret.
 */
public record HostKey(TlsKey tls, String secret) {

    public static HostKey generate() {
        return new HostKey(TlsKey.generate(), Credentials.generateSecret());
    }

    /**
     * Decrypts the result of {@link #seal}.
     *
     * @throws io.ashlar.common.error.StorageException {@code INVALID} if it was sealed with another
     *     key, or for another host
     */
    public static HostKey unseal(SealingKey sealing, String host, String sealed) {
        String[] parts = sealing.unseal(subject(host), sealed).split(" ", 2);
        return new HostKey(TlsKey.parse(parts[0]), parts[1]);
    }

    /** Encrypts the two texts, with a space between them. */
    public String seal(SealingKey sealing, String host) {
        return sealing.seal(subject(host), tls.text() + " " + secret);
    }

    /** Reads the sealing key of a TLS directory, or says how to provide it. */
    public static SealingKey sealingKey(Optional<Path> tlsDirectory) {
        return tlsDirectory
                .flatMap(SealingKey::in)
                .orElseThrow(() ->
                        StorageException.invalid(
                                "the keys of NVMe hosts need the cluster's %s in %s: see install/nvme-security.md#the-sealing-key"
                                        .formatted(
                                                SealingKey.FILE,
                                                tlsDirectory
                                                        .map(Path::toString)
                                                        .orElse("the directory of --tls"))));
    }

    private static String subject(String host) {
        return SealingKey.HOST_KEY_SUBJECT + host;
    }

    @Override
    public String toString() {
        return "a host key";
    }
}
