package io.ashlar.common.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests loading and reloading certificates and keys in their common formats. */
class TlsFilesTest {

    private static final char[] PASSWORD = "changeit".toCharArray();

    /** A certificate and its key, in PEM. */
    private record Pair(String certificate, String key, Key secret) {

        byte[] pkcs8() {
            return secret.getEncoded();
        }
    }

    @TempDir static Path made;
    private static Pair first;
    private static Pair second;
    private static Pair rsa;
    private static Pair pss;
    private static Pair expired;

    @TempDir Path folder;

    @BeforeAll
    static void makeCertificates() throws Exception {
        first = make("first", "EC", "+0d");
        second = make("second", "EC", "-80d");
        rsa = make("third", "RSA", "+0d");
        pss = make("fourth", "RSASSA-PSS", "+0d");
        expired = make("expired", "EC", "-400d");
    }

    private static Pair make(String name, String algorithm, String start) throws Exception {
        Path store = made.resolve(name);
        Process keytool =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "keytool")
                                        .toString(),
                                "-J-XX:TieredStopAtLevel=1",
                                "-J-XX:+UseSerialGC",
                                "-genkeypair",
                                "-storetype",
                                "JKS", // PKCS12 spends most of the time on deriving keys
                                "-keypass",
                                new String(PASSWORD),
                                "-keyalg",
                                algorithm,
                                "-dname",
                                "CN=" + name,
                                "-startdate",
                                start,
                                "-alias",
                                "it",
                                "-storepass",
                                new String(PASSWORD),
                                "-keystore",
                                store.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        assertEquals(0, keytool.waitFor());
        KeyStore keys = KeyStore.getInstance("JKS");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD);
        }
        Key key = Objects.requireNonNull(keys.getKey("it", PASSWORD));
        return new Pair(
                pem("CERTIFICATE", keys.getCertificate("it").getEncoded()),
                pem("PRIVATE KEY", key.getEncoded()),
                key);
    }

    private static String pem(String label, byte[] bytes) {
        String body =
                Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII))
                        .encodeToString(bytes);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    private TlsFiles write(String certificate, String key) throws IOException {
        Files.writeString(folder.resolve("cert.pem"), certificate);
        Files.writeString(folder.resolve("key.pem"), key);
        Files.writeString(folder.resolve("ca.pem"), first.certificate);
        return TlsFiles.in(folder);
    }

    private String refusal(String certificate, String key) {
        return String.valueOf(
                assertThrows(StorageException.class, () -> write(certificate, key)).getMessage());
    }

    private static String subject(TlsFiles files, String algorithm) {
        X509ExtendedKeyManager keys = files.keyManager();
        String alias = keys.chooseEngineServerAlias(algorithm, null, null);
        X509Certificate[] chain = Objects.requireNonNull(keys.getCertificateChain(alias));
        assertEquals(
                chain[0].getPublicKey().getAlgorithm(),
                Objects.requireNonNull(keys.getPrivateKey(alias)).getAlgorithm());
        return chain[0].getSubjectX500Principal().getName();
    }

    @Test
    void takesTheFilesOfAnyEditor() throws IOException {
        String certificate = "\uFEFFSubject: zürich\r\n" + first.certificate.replace("\n", " \r\n");
        Files.writeString(folder.resolve("ca.pem"), certificate, StandardCharsets.UTF_16LE);

        TlsFiles files = write(certificate, first.key.replace("\n", "\r"));

        assertEquals("CN=first", subject(files, "EC"));
    }

    /** As {@code openssl ecparam -genkey} and {@code openssl genrsa -traditional} write them. */
    @Test
    void takesTheOlderFormsOfKeys() throws IOException {
        byte[] inner = octets(first.pkcs8());
        String parameters = pem("EC PARAMETERS", new byte[] {6, 1, 0});
        assertEquals(
                "CN=first",
                subject(write(first.certificate, parameters + pem("EC PRIVATE KEY", inner)), "EC"));

        TlsFiles files = write(rsa.certificate, pem("RSA PRIVATE KEY", octets(rsa.pkcs8())));
        assertEquals("CN=third", subject(files, "RSA"));
        assertArrayEquals(
                rsa.pkcs8(),
                Objects.requireNonNull(
                                files.keyManager()
                                        .getPrivateKey(
                                                files.keyManager()
                                                        .chooseEngineServerAlias(
                                                                "RSA", null, null)))
                        .getEncoded());
    }

    /** Returns the last element of a PKCS #8 key, which extends to the end of the encoding. */
    private static byte[] octets(byte[] pkcs8) {
        for (int at = 0; at < pkcs8.length; at++) {
            int size = pkcs8.length - at;
            boolean small = size < 0x82 && pkcs8[at + 1] == size - 2;
            boolean large =
                    size > 0x103
                            && pkcs8[at + 1] == (byte) 0x82
                            && pkcs8[at + 2] == (byte) ((size - 4) >> 8)
                            && pkcs8[at + 3] == (byte) (size - 4);
            if (pkcs8[at] == 4 && (small || large)) {
                return Arrays.copyOfRange(pkcs8, at + (small ? 2 : 4), pkcs8.length);
            }
        }
        throw new AssertionError("no key inside");
    }

    @Test
    void saysWhatIsWrongWithAFile() {
        String encrypted = first.key.replace("PRIVATE", "ENCRYPTED PRIVATE");

        assertTrue(refusal(expired.certificate, expired.key).contains("cert.pem expired at 20"));
        assertTrue(refusal(first.certificate, second.key).contains("key.pem is not the key of"));
        assertTrue(refusal(first.certificate, rsa.key).contains("key.pem does not belong to"));
        assertTrue(refusal(first.certificate, encrypted).contains("key.pem is encrypted"));
        assertTrue(refusal(pss.certificate, pss.key).contains("for RSA-PSS only"));
        assertTrue(refusal(first.key, first.key).contains("cert.pem has no certificate"));
        assertTrue(refusal(first.certificate, "").contains("key.pem has no key"));
    }

    @Test
    void aRenewedCertificateIsUsedOnceItsKeyIsThere() throws IOException {
        TlsFiles files = write(first.certificate, first.key);
        String underWay =
                Objects.requireNonNull(
                        files.keyManager().chooseEngineServerAlias("EC", null, null));
        Files.writeString(folder.resolve("cert.pem"), second.certificate);

        assertThrows(StorageException.class, files::readAgain);
        assertEquals("CN=first", subject(files, "EC"));

        Files.writeString(folder.resolve("key.pem"), second.key);
        files.readAgain();
        assertEquals("CN=second", subject(files, "EC"));
        assertNotEquals(
                files.keyManager().getPrivateKey(underWay),
                files.keyManager()
                        .getPrivateKey(
                                files.keyManager().chooseEngineServerAlias("EC", null, null)));
        assertArrayEquals(
                first.pkcs8(),
                Objects.requireNonNull(files.keyManager().getPrivateKey(underWay)).getEncoded());
    }

    @Test
    void theExpiriesAreThoseOfTheCertificatesInUse() throws IOException {
        long now = System.currentTimeMillis();
        TlsFiles files = write(second.certificate, second.key);
        write(first.certificate, first.key);
        Files.writeString(folder.resolve("ca.pem"), expired.certificate + first.certificate);
        assertTrue(files.expiries().getFirst().due(now));

        files.readAgain();

        // The expired authority did not sign this process's certificate.
        assertEquals(
                List.of(false, false), files.expiries().stream().map(one -> one.due(now)).toList());
        Files.writeString(folder.resolve("client-ca.pem"), expired.certificate + first.certificate);
        assertTrue(TlsFiles.in(folder).expiries().getLast().due(now));
    }
}
