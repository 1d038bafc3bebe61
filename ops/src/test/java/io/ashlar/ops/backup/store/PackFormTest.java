package io.ashlar.ops.backup.store;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.error.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A frame is what was put there, or damaged. */
class PackFormTest {

    private static final byte[] TEXT =
            "many many many words".repeat(20).getBytes(StandardCharsets.US_ASCII);

    static PackForm form(String secret) {
        return new PackForm(
                new PlainCompression(),
                secret.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new BackupKey(secret.getBytes(StandardCharsets.US_ASCII))));
    }

    private static void damaged(PackForm form, byte[] header, Place place, byte[] sealed) {
        assertFails(ErrorCode.CORRUPT, () -> form.open(header, place, ByteBuffer.wrap(sealed)));
    }

    private static byte[] sealed(PackForm form, byte[] header) {
        byte[] pack = form.seal(header, "db/packs/1", List.of(form.compress(TEXT)));
        return Arrays.copyOfRange(pack, PackForm.HEADER_BYTES, pack.length);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a secret"})
    void everyDamageIsSeen(String secret) {
        PackForm form = form(secret);
        byte[] header = form.header("db/packs/1");
        byte[] sealed = sealed(form, header);
        Place place = new Place("db/packs/1", 40, sealed.length);
        assertArrayEquals(TEXT, form.open(header, place, ByteBuffer.wrap(sealed)));
        for (int i = 0; i < sealed.length; i++) {
            byte[] other = sealed.clone();
            other[i] ^= 4;
            damaged(form, header, place, other);
        }
        damaged(form, header, place, new byte[0]);
        damaged(form, new byte[40], place, sealed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"db/packs/2", "db/packs/1"})
    void anEncryptedFrameCannotStandElsewhere(String pack) {
        PackForm form = form("a secret");
        byte[] header = form.header("db/packs/1");
        byte[] sealed = sealed(form, header);
        damaged(form, header, new Place(pack, 41, sealed.length), sealed);
        damaged(form("another"), header, new Place("db/packs/1", 40, sealed.length), sealed);
        assertFalse(new String(sealed, StandardCharsets.ISO_8859_1).contains("many"));
    }

    @Test
    void anUnencryptedPackIsValidOnlyUnderItsNameUnlessAnEarlierReleaseWroteIt() {
        PackForm form = form("");
        byte[] header = form.header("db/packs/1");
        byte[] sealed = sealed(form, header);
        Place elsewhere = new Place("db/packs/2", 40, sealed.length);
        damaged(form, header, elsewhere, sealed);
        byte[] salted = form("a secret").header("db/packs/1");
        assertArrayEquals(TEXT, form.open(salted, elsewhere, ByteBuffer.wrap(sealed)));
    }
}
