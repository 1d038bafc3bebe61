package io.ashlar.dataplane.nvme.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.nvme.HostPdus;
import io.ashlar.dataplane.nvme.protocol.Authentication;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The host's side of DH-HMAC-CHAP. It shares only the primes with the code under test. */
public final class ChapHost {

    static final String NQN = HostPdus.HOST;
    static final int TRANSACTION = 0xBEEF;

    private static final List<String> BITS = List.of("", "256", "384", "512");
    private static final List<Integer> GROUP_BITS = List.of(0, 2048, 3072);

    private final Random random = new Random(1);
    private final String subsystem;
    private final String secret;
    private final String controllerSecret;

    private int hash;
    private byte[] sessionKey = new byte[0];
    private byte[] expectedResponse = new byte[0];

    /** Creates a host that does not authenticate the controller if its secret is empty. */
    ChapHost(String subsystem, String secret, String controllerSecret) {
        this.subsystem = subsystem;
        this.secret = secret;
        this.controllerSecret = controllerSecret;
    }

    public static String secret(int transform, int length, long seed) {
        byte[] bytes = TestValues.random(seed, length);
        CRC32 crc = new CRC32();
        crc.update(bytes);
        byte[] all = buffer(length + 4).put(bytes).putInt((int) crc.getValue()).array();
        return "DHHC-1:0" + transform + ":" + Base64.getEncoder().encodeToString(all) + ":";
    }

    /** The offer of Linux: everything. */
    static byte[] negotiate() {
        return negotiate(new byte[] {1, 2, 3}, new byte[] {0, 1, 2, 3, 4, 5});
    }

    static byte[] negotiate(byte[] hashes, byte[] groups) {
        return header(72, 0, 0)
                .put(new byte[] {0, 1, 1, 0, (byte) hashes.length, (byte) groups.length})
                .put(12, hashes)
                .put(42, groups)
                .array();
    }

    static byte[] success() {
        return header(16, 1, 4).array();
    }

    static byte[] failure() {
        return header(8, 0, 0xF0).put((byte) 1).put((byte) 1).array();
    }

    /** Answers a challenge. */
    byte[] reply(byte[] challenge) {
        ByteBuffer in = ByteBuffer.wrap(challenge).order(ByteOrder.LITTLE_ENDIAN);
        assertEquals(0x0101, in.getShort(0));
        assertEquals((short) TRANSACTION, in.getShort(4));
        int length = in.get(6);
        hash = in.get(8);
        int valueLength = in.getShort(10);
        byte[] ownValue = new byte[0];
        sessionKey = new byte[0];
        if (in.get(9) != 0) {
            BigInteger prime = DhGroup.valueOf("FFDHE_" + GROUP_BITS.get(in.get(9))).prime();
            BigInteger exponent = new BigInteger(64, random);
            BigInteger other = new BigInteger(1, challenge, 16 + length, valueLength);
            ownValue = fixed(BigInteger.TWO.modPow(exponent, prime), valueLength);
            sessionKey = digest(fixed(other.modPow(exponent, prime), valueLength));
        }
        byte[] asked = Arrays.copyOfRange(challenge, 16, 16 + length);
        byte[] own = new byte[length];
        int sequence = random.nextInt() | 1;
        if (!controllerSecret.isEmpty()) {
            random.nextBytes(own);
            expectedResponse =
                    response(controllerSecret, own, sequence, "Controller", subsystem, NQN);
        }
        return header(16 + 2 * length + valueLength, 1, 2)
                .putShort((short) length)
                .putShort((short) (controllerSecret.isEmpty() ? 0 : 1))
                .putShort((short) valueLength)
                .putInt(sequence)
                .put(response(secret, asked, in.getInt(12), "HostHost", NQN, subsystem))
                .put(own)
                .put(ownValue)
                .array();
    }

    /** Whether a message is a success, with the controller's proof if this host asked for one. */
    boolean accepts(byte[] message) {
        return message[0] == 1
                && message[1] == 3
                && message[6] * 8 == Integer.parseInt(BITS.get(hash))
                && message[8] == (controllerSecret.isEmpty() ? 0 : 1)
                && Arrays.equals(
                        expectedResponse,
                        Arrays.copyOfRange(message, 16, 16 + expectedResponse.length));
    }

    /** Runs a whole transaction, and returns whether both sides accepted. */
    boolean authenticate(Authentication controller, byte[] offer) {
        controller.send(offer);
        controller.send(reply(controller.receive(4096)));
        byte[] result = controller.receive(4096);
        boolean accepted = accepts(result);
        if (result[0] == 1 && !controllerSecret.isEmpty()) {
            controller.send(accepted ? success() : failure());
        }
        return accepted;
    }

    private byte[] response(
            String text, byte[] challenge, int sequence, String role, String own, String other) {
        byte[] decoded = Base64.getDecoder().decode(text.substring(10, text.length() - 1));
        byte[] key = Arrays.copyOf(decoded, decoded.length - 4);
        int transform = text.charAt(8) - '0';
        if (transform != 0) {
            key = hmac(transform, key, (own + "NVMe-over-Fabrics").getBytes(US_ASCII));
        }
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        input.writeBytes(sessionKey.length == 0 ? challenge : hmac(hash, sessionKey, challenge));
        input.writeBytes(buffer(6).putInt(sequence).putShort((short) TRANSACTION).array());
        input.write(0);
        input.writeBytes((role + own).getBytes(US_ASCII));
        input.write(0);
        input.writeBytes(other.getBytes(US_ASCII));
        return hmac(hash, key, input.toByteArray());
    }

    static byte[] fixed(BigInteger value, int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[length - 1 - i] = value.shiftRight(8 * i).byteValue();
        }
        return bytes;
    }

    private byte[] digest(byte[] data) {
        try {
            return MessageDigest.getInstance("SHA-" + BITS.get(hash)).digest(data);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] hmac(int hash, byte[] key, byte[] data) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + BITS.get(hash));
            mac.init(new SecretKeySpec(key, "RAW"));
            return mac.doFinal(data);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static ByteBuffer header(int length, int type, int id) {
        return buffer(length)
                .put(new byte[] {(byte) type, (byte) id, 0, 0})
                .putShort((short) TRANSACTION);
    }

    private static ByteBuffer buffer(int length) {
        return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    }
}
