package io.ashlar.common.crypt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.KDF;
import javax.crypto.Mac;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** A key that wraps the keys of volumes, with its name. Thread-safe. */
public final class MasterKey {
    static final int BYTES = 32;
    private static final int PRINT_BYTES = 8;

    private final MasterId id;
    private final SecretKeySpec key;

    MasterKey(String name, byte[] secret) {
        this.key = new SecretKeySpec(secret, "AES");
        this.id = new MasterId(name, print(secret));
    }

    /** Generates a key for a cluster, with a name such as {@code cluster-2027-01-09-6f1c20}. */
    public static MasterKey generate(LocalDate today) {
        byte[] secret = new byte[BYTES];
        new SecureRandom().nextBytes(secret);
        return new MasterKey(
                MasterId.GENERATED + today + "-" + print(secret).substring(0, 6), secret);
    }

    /**
     * Decrypts the result of {@link #seal}.
     *
     * @throws io.ashlar.common.error.StorageException {@code INVALID} if it has another sealing key
     */
    public static MasterKey unseal(SealingKey sealing, MasterId id, String sealed) {
        return new MasterKey(
                id.name(), HexFormat.of().parseHex(sealing.unseal(subject(id), sealed)));
    }

    /** Encrypts this key for the mapping tables. */
    public String seal(SealingKey sealing) {
        return sealing.seal(subject(id), HexFormat.of().formatHex(key.getEncoded()));
    }

    /** Whether a sealed key is encrypted with the current sealing key. */
    public static boolean isSealedWith(SealingKey sealing, MasterId id, String sealed) {
        return sealing.isCurrent(subject(id), sealed);
    }

    private static String subject(MasterId id) {
        return "master key " + id;
    }

    public MasterId id() {
        return id;
    }

    /** Returns the same key under another name. */
    public MasterKey named(String name) {
        return new MasterKey(name, key.getEncoded());
    }

    /** Returns its line in a master key file, which reveals the key. */
    public String line() {
        return id.name() + " " + HexFormat.of().formatHex(key.getEncoded());
    }

    WrappedKey wrap(VolumeKey volume) {
        return new WrappedKey(
                volume.id(), id, Gcm.seal(key, volume.id().toString(), volume.secret()));
    }

    /** Returns the volume key; empty if the wrapped key is damaged. */
    Optional<VolumeKey> unwrap(WrappedKey wrapped) {
        return wrapped.salt()
                .map(this::derive)
                .or(() -> Gcm.unseal(key, wrapped.id().toString(), wrapped.sealed()))
                .map(secret -> new VolumeKey(wrapped.id(), secret));
    }

    private byte[] derive(String salt) {
        try {
            return KDF.getInstance("HKDF-SHA256")
                    .deriveData(
                            HKDFParameterSpec.ofExtract()
                                    .addIKM(key)
                                    .addSalt(salt.getBytes(UTF_8))
                                    .thenExpand(
                                            "ashlar volume key".getBytes(UTF_8), VolumeKey.BYTES));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no HKDF-SHA256", e);
        }
    }

    /** Computes a fingerprint, which reveals nothing about a random key. */
    private static String print(byte[] secret) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret, "HmacSHA256"));
            byte[] all = mac.doFinal("ashlar master key".getBytes(UTF_8));
            return HexFormat.of().formatHex(all, 0, PRINT_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no HMAC-SHA-256", e);
        }
    }

    @Override
    public String toString() {
        return "master key " + id;
    }
}
