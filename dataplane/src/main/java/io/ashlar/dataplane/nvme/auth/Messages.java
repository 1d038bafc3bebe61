package io.ashlar.dataplane.nvme.auth;

import io.ashlar.dataplane.nvme.auth.Rejection.Explanation;
import io.ashlar.dataplane.nvme.protocol.Fields;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Encodes and decodes authentication messages. Numbers are little-endian. Every message starts with
 * its type (byte 0), its id (byte 1) and the transaction id (bytes 4 and 5). Bytes after the end of
 * a message are padding.
 */
final class Messages {

    // The type in the low byte, and the id in the high byte.
    private static final int NEGOTIATE = 0x0000;
    private static final int HOST_FAILURE = 0xF000;
    private static final int CONTROLLER_FAILURE = 0xF100;
    private static final int CHALLENGE = 0x0101;
    private static final int REPLY = 0x0201;
    private static final int CONTROLLER_SUCCESS = 0x0301;
    private static final int HOST_SUCCESS = 0x0401;

    private static final int COMMON_HEADER_BYTES = 8;
    private static final int CHAP_HEADER_BYTES = 16;
    private static final int DESCRIPTOR_BYTES = 64;
    private static final int MAX_IDS = 30;
    private static final int DH_HMAC_CHAP = 1;
    private static final int REASON_FAILED = 1;

    private Messages() {}

    /** Returns the transaction id of a message that may be invalid, or 0 if it is too short. */
    static int transaction(byte[] message) {
        return message.length < COMMON_HEADER_BYTES ? 0 : new Fields(message).u16(4);
    }

    static HostMessage decode(byte[] bytes) throws Rejection {
        Fields message = new Fields(bytes);
        require(message, COMMON_HEADER_BYTES);
        return switch (message.u16(0)) {
            case NEGOTIATE -> negotiate(message);
            case REPLY -> reply(message);
            case HOST_SUCCESS -> new HostMessage.Success(transaction(message.bytes()));
            case HOST_FAILURE ->
                    new HostMessage.Failure(transaction(message.bytes()), message.u8(7));
            default -> throw new Rejection(Explanation.INCORRECT_MESSAGE, "unknown message");
        };
    }

    private static HostMessage negotiate(Fields message) throws Rejection {
        if (message.u8(6) != 0) {
            throw new Rejection(Explanation.SECURE_CHANNEL_MISMATCH, "it asks for TLS");
        }
        int end = COMMON_HEADER_BYTES + message.u8(7) * DESCRIPTOR_BYTES;
        require(message, end);
        for (int at = COMMON_HEADER_BYTES; at < end; at += DESCRIPTOR_BYTES) {
            if (message.u8(at) == DH_HMAC_CHAP) {
                return new HostMessage.Negotiate(
                        transaction(message.bytes()),
                        ids(message, at + 4, message.u8(at + 2)),
                        ids(message, at + 4 + MAX_IDS, message.u8(at + 3)));
            }
        }
        throw new Rejection(Explanation.PROTOCOL_NOT_USABLE, "it does not offer DH-HMAC-CHAP");
    }

    private static Set<Integer> ids(Fields message, int from, int count) throws Rejection {
        if (count > MAX_IDS) {
            throw new Rejection(Explanation.INCORRECT_PAYLOAD, "a list of ids is too long");
        }
        return IntStream.range(from, from + count)
                .mapToObj(message::u8)
                .collect(Collectors.toUnmodifiableSet());
    }

    private static HostMessage reply(Fields message) throws Rejection {
        require(message, CHAP_HEADER_BYTES);
        int challengeAt = CHAP_HEADER_BYTES + message.u8(6);
        int valueAt = challengeAt + message.u8(6);
        int end = valueAt + message.u16(10);
        require(message, end);
        int challengeValid = message.u8(8);
        if (challengeValid > 1) {
            throw new Rejection(Explanation.INCORRECT_PAYLOAD, "a flag has a reserved value");
        }
        // With sequence number 0 a host sends a challenge that it does not want answered.
        int sequence = (int) message.u32(12);
        return new HostMessage.Reply(
                transaction(message.bytes()),
                Arrays.copyOfRange(message.bytes(), CHAP_HEADER_BYTES, challengeAt),
                challengeValid == 1 && sequence != 0
                        ? Optional.of(
                                new Challenge(
                                        Arrays.copyOfRange(message.bytes(), challengeAt, valueAt),
                                        sequence))
                        : Optional.empty(),
                Arrays.copyOfRange(message.bytes(), valueAt, end));
    }

    static byte[] challenge(
            int transaction,
            HashFunction hash,
            int group,
            Challenge challenge,
            byte[] publicValue) {
        return start(CHALLENGE, transaction, CHAP_HEADER_BYTES + hash.bytes() + publicValue.length)
                .u8(6, hash.bytes())
                .u8(8, hash.id())
                .u8(9, group)
                .u16(10, publicValue.length)
                .u32(12, challenge.sequence)
                .put(CHAP_HEADER_BYTES, challenge.value)
                .put(CHAP_HEADER_BYTES + hash.bytes(), publicValue)
                .bytes();
    }

    /** Accepts the host's response, and carries the controller's if the host asked for one. */
    static byte[] success(int transaction, HashFunction hash, Optional<byte[]> response) {
        byte[] value = response.orElse(new byte[0]);
        return start(CONTROLLER_SUCCESS, transaction, CHAP_HEADER_BYTES + value.length)
                .u8(6, hash.bytes())
                .u8(8, response.isPresent() ? 1 : 0)
                .put(CHAP_HEADER_BYTES, value)
                .bytes();
    }

    static byte[] failure(int transaction, Explanation explanation) {
        return start(CONTROLLER_FAILURE, transaction, COMMON_HEADER_BYTES)
                .u8(6, REASON_FAILED)
                .u8(7, explanation.code())
                .bytes();
    }

    private static Fields start(int kind, int transaction, int bytes) {
        return new Fields(bytes).u16(0, kind).u16(4, transaction);
    }

    private static void require(Fields message, int bytes) throws Rejection {
        if (message.bytes().length < bytes) {
            throw new Rejection(Explanation.INCORRECT_PAYLOAD, "a message is too short");
        }
    }
}
