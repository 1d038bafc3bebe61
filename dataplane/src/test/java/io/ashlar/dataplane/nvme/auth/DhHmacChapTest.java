package io.ashlar.dataplane.nvme.auth;

import static io.ashlar.dataplane.nvme.protocol.Authentication.State.FAILED;
import static io.ashlar.dataplane.nvme.protocol.Authentication.State.IN_PROGRESS;
import static io.ashlar.dataplane.nvme.protocol.Authentication.State.SUCCEEDED;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.nvme.protocol.Authentication;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Runs the controller's side against an independent host. */
class DhHmacChapTest {

    private static final String SUBSYSTEM = "nqn.2026-12.io.ashlar:subsystem";
    private static final String SECRET = ChapHost.secret(1, 32, 1);
    private static final String CONTROLLER_SECRET = ChapHost.secret(3, 64, 2);
    private static final String OTHER_SECRET = ChapHost.secret(1, 32, 3);

    private final Random random = new Random(7);
    private final ChapHost host = new ChapHost(SUBSYSTEM, SECRET, "");
    private final ChapHost mutualHost = new ChapHost(SUBSYSTEM, SECRET, CONTROLLER_SECRET);

    private Authentication controller() {
        return controller(SECRET, Optional.of(CONTROLLER_SECRET));
    }

    private Authentication controller(String secret, Optional<String> own) {
        Credentials credentials =
                new Credentials(Secret.parse(secret), own.map(Secret::parse), /* managed= */ false);
        return new DhHmacChap(ChapHost.NQN, SUBSYSTEM, () -> List.of(credentials), random);
    }

    private static byte[] challenge(Authentication controller) {
        controller.send(ChapHost.negotiate());
        return controller.receive(4096);
    }

    private static byte[] with(byte[] message, int at, int value) {
        byte[] changed = message.clone();
        changed[at] = (byte) value;
        return changed;
    }

    /** The state must change only once the host has the message, or the target closes too soon. */
    private static void assertFails(int explanation, Authentication controller) {
        assertNotEquals(FAILED, controller.state());
        assertArrayEquals(
                new byte[] {0, (byte) 0xF1, 0, 0, (byte) 0xEF, (byte) 0xBE, 1, (byte) explanation},
                controller.receive(4096));
        assertEquals(FAILED, controller.state());
    }

    private void assertOfferFails(int explanation, byte[] offer) {
        Authentication controller = controller();
        controller.send(offer);
        assertFails(explanation, controller);
    }

    private void assertReplyFails(int explanation, UnaryOperator<byte[]> change) {
        Authentication controller = controller();
        controller.send(change.apply(host.reply(challenge(controller))));
        assertFails(explanation, controller);
    }

    @Test
    void authenticatesBothSidesWithEveryHashAndGroup() {
        for (byte hash = 1; hash <= 3; hash++) {
            for (byte group = 0; group <= 2; group++) {
                Authentication controller = controller();
                byte[] offer = ChapHost.negotiate(new byte[] {hash}, new byte[] {group});
                assertTrue(mutualHost.authenticate(controller, offer), hash + " " + group);
                assertEquals(SUCCEEDED, controller.state());
            }
        }
    }

    @Test
    void acceptsEveryTransformAndLengthOfASecret() {
        for (int transform = 0; transform <= 3; transform++) {
            for (int length = 32; length <= 64; length += 16) {
                String secret = ChapHost.secret(transform, length, 4);
                assertTrue(
                        new ChapHost(SUBSYSTEM, secret, "")
                                .authenticate(
                                        controller(secret, Optional.empty()),
                                        ChapHost.negotiate()));
            }
        }
    }

    @Test
    void prefersTheCheapestGroupThatIsNotNull() {
        assertEquals(1, challenge(controller())[9]);
        Authentication controller = controller();
        controller.send(ChapHost.negotiate(new byte[] {9, 2}, new byte[] {0, 5, 77, 2}));
        assertArrayEquals(new byte[] {2, 2}, Arrays.copyOfRange(controller.receive(4096), 8, 10));
    }

    @Test
    void refusesTheExpensiveGroups() {
        assertOfferFails(5, ChapHost.negotiate(new byte[] {1}, new byte[] {3, 4, 5}));
    }

    @Test
    void succeedsOnlyWithTheLastMessage() {
        Authentication oneWay = controller();
        oneWay.send(host.reply(challenge(oneWay)));
        assertEquals(IN_PROGRESS, oneWay.state());
        assertTrue(host.accepts(oneWay.receive(4096)));
        assertEquals(SUCCEEDED, oneWay.state());

        Authentication mutual = controller();
        mutual.send(mutualHost.reply(challenge(mutual)));
        assertTrue(mutualHost.accepts(mutual.receive(4096)));
        assertEquals(IN_PROGRESS, mutual.state());
        mutual.send(ChapHost.success());
        assertEquals(SUCCEEDED, mutual.state());
    }

    @Test
    void refusesAWrongSecretAndAResponseForAnotherSubsystem() {
        for (ChapHost wrong :
                List.of(
                        new ChapHost(SUBSYSTEM, OTHER_SECRET, ""),
                        new ChapHost(SUBSYSTEM, CONTROLLER_SECRET, CONTROLLER_SECRET),
                        new ChapHost(SUBSYSTEM + "2", SECRET, ""))) {
            Authentication controller = controller();
            controller.send(wrong.reply(challenge(controller)));
            assertFails(1, controller);
        }
    }

    @Test
    void refusesAReplayedReply() {
        byte[] offer = ChapHost.negotiate(new byte[] {1}, new byte[] {0});
        Authentication first = controller();
        first.send(offer);
        byte[] reply = host.reply(first.receive(4096));
        first.send(reply);
        assertTrue(host.accepts(first.receive(4096)));
        for (Authentication again : List.of(first, controller())) {
            again.send(offer);
            again.receive(4096);
            again.send(reply);
            assertFails(1, again);
        }
    }

    @Test
    void refusesItsOwnChallenge() {
        Authentication controller = controller();
        byte[] challenge = challenge(controller);
        byte[] reply = mutualHost.reply(challenge);
        System.arraycopy(challenge, 16, reply, 48, 32);
        controller.send(reply);
        assertFails(1, controller);
    }

    @Test
    void failsIfItCannotProveItself() {
        Authentication withoutSecret = controller(SECRET, Optional.empty());
        withoutSecret.send(mutualHost.reply(challenge(withoutSecret)));
        assertFails(1, withoutSecret);

        Authentication withWrongSecret = controller(SECRET, Optional.of(OTHER_SECRET));
        assertFalse(mutualHost.authenticate(withWrongSecret, ChapHost.negotiate()));
        assertEquals(FAILED, withWrongSecret.state());
    }

    @Test
    void refusesPublicValuesThatFixTheSharedSecret() {
        BigInteger prime = DhGroup.FFDHE_2048.prime();
        for (BigInteger value :
                List.of(BigInteger.ZERO, BigInteger.ONE, prime.subtract(BigInteger.ONE), prime)) {
            assertReplyFails(
                    6,
                    reply -> {
                        System.arraycopy(ChapHost.fixed(value, 256), 0, reply, 80, 256);
                        return reply;
                    });
        }
    }

    @Test
    void explainsWhatIsWrongWithAnOffer() {
        assertOfferFails(2, with(ChapHost.negotiate(), 8, 2));
        assertOfferFails(3, with(ChapHost.negotiate(), 6, 2));
        assertOfferFails(4, ChapHost.negotiate(new byte[] {0, 4}, new byte[] {0}));
        assertOfferFails(5, ChapHost.negotiate(new byte[] {1}, new byte[] {6}));
        assertOfferFails(6, with(ChapHost.negotiate(), 11, 31));
        assertOfferFails(6, Arrays.copyOf(ChapHost.negotiate(), 71));
        assertOfferFails(7, ChapHost.success());
    }

    @Test
    void explainsWhatIsWrongWithAReply() {
        assertReplyFails(6, reply -> with(reply, 4, 0)); // another transaction
        assertReplyFails(6, reply -> with(reply, 6, 0)); // an empty response
        assertReplyFails(6, reply -> with(reply, 8, 2)); // a reserved flag
        assertReplyFails(6, reply -> with(reply, 11, 0)); // no public value
        assertReplyFails(6, reply -> Arrays.copyOf(reply, reply.length - 1));
        assertReplyFails(7, _ -> ChapHost.success());
        assertReplyFails(7, _ -> ChapHost.negotiate());
    }

    @Test
    void failsIfTheHostAsksTooEarlyOrForTooLittle() {
        Authentication early = controller();
        challenge(early);
        assertFails(7, early);

        Authentication little = controller();
        little.send(ChapHost.negotiate());
        assertArrayEquals(new byte[] {0, (byte) 0xF1}, little.receive(2));
        assertEquals(FAILED, little.state());
    }

    @Test
    void allowsNoSecondAttempt() {
        Authentication controller = controller();
        byte[] reply = host.reply(challenge(controller));
        controller.send(with(reply, 16, reply[16] ^ 1));
        controller.send(reply);
        controller.send(ChapHost.negotiate());
        assertFails(1, controller);
        assertEquals((byte) 0xF1, challenge(controller)[1]);
        assertEquals(FAILED, controller.state());
    }

    @Test
    void staysAuthenticatedDuringAReauthenticationUntilItFails() {
        Authentication controller = controller();
        assertTrue(mutualHost.authenticate(controller, ChapHost.negotiate()));
        challenge(controller);
        assertEquals(SUCCEEDED, controller.state());
        assertTrue(mutualHost.authenticate(controller, ChapHost.negotiate()));
        assertEquals(SUCCEEDED, controller.state());

        controller.send(new ChapHost(SUBSYSTEM, OTHER_SECRET, "").reply(challenge(controller)));
        controller.send(ChapHost.negotiate());
        assertFails(1, controller);
    }

    @Test
    void neitherThrowsNorSucceedsForAHostWithoutTheSecret() {
        ChapHost stranger = new ChapHost(SUBSYSTEM, OTHER_SECRET, CONTROLLER_SECRET);
        byte[] offer = ChapHost.negotiate(new byte[] {1}, new byte[] {0});
        for (int seed = 0; seed < 500; seed++) {
            Random choices = new Random(seed);
            Authentication controller = controller();
            byte[] reply = new byte[0];
            if (choices.nextBoolean()) {
                controller.send(offer);
                reply = stranger.reply(controller.receive(4096));
            }
            List<byte[]> valid = List.of(offer, reply, reply, ChapHost.success());
            for (int i = 0; i < 6; i++) {
                if (choices.nextInt(3) == 0) {
                    int maxBytes = choices.nextInt(100);
                    assertTrue(controller.receive(maxBytes).length <= maxBytes, "seed " + seed);
                } else {
                    controller.send(damaged(valid.get(choices.nextInt(valid.size())), choices));
                }
                assertNotEquals(SUCCEEDED, controller.state(), "seed " + seed);
            }
        }
    }

    private static byte[] damaged(byte[] message, Random choices) {
        int length = choices.nextInt(4) == 0 ? choices.nextInt(200) : message.length;
        byte[] result = Arrays.copyOf(message, length);
        for (int i = choices.nextInt(3); i > 0 && length > 0; i--) {
            result[choices.nextInt(Math.min(length, 16))] = (byte) choices.nextInt();
        }
        return result;
    }
}
