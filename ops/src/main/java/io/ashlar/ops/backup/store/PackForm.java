package io.ashlar.ops.backup.store;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.Compression;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encodes and decodes packs, the objects that hold a backup's data and maps. A pack is a header
 * followed by frames. Each frame is compressed, and then either encrypted with AES-GCM or followed
 * by a checksum. The nonce is the frame's offset and the pack's name is authenticated, so one
 * encrypted frame cannot be substituted for another. The header of an unencrypted pack has a hash
 * of its name.
 */
final class PackForm {

    static final int HEADER_BYTES = 40;

    private static final long MAGIC = 0x4153_4842_4143_4b31L; // ASHBACK1
    private static final long NAMED = 0x4153_484e_414d_4531L; // ASHNAME1
    private static final int SALT_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int CHECKSUM_BYTES = 4;
    private static final int MOST_RAW_BYTES = 1 << 30;

    /** A frame that is compressed, but not yet sealed. */
    record Frame(int rawBytes, ByteBuffer compressed) {}

    private final Compression compression;
    private final Optional<BackupKey> key;
    private final SecureRandom random = new SecureRandom();

    PackForm(Compression compression, Optional<BackupKey> key) {
        this.compression = compression;
        this.key = key;
    }

    /**
     * Returns the header of a new pack. Without a key it needs no salt, and identifies the pack.
     */
    byte[] header(String pack) {
        return key.isEmpty() ? namedHeader(pack) : saltedHeader();
    }

    private static byte[] namedHeader(String pack) {
        byte[] hash = Sha256.digest().digest(pack.getBytes(StandardCharsets.UTF_8));
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putLong(MAGIC).putLong(NAMED);
        return header.put(hash, 0, header.remaining()).array();
    }

    /** Whether a header was written for another pack. Earlier releases wrote a random salt. */
    private static boolean isOfOtherPack(byte[] header, String pack) {
        return header.length >= HEADER_BYTES
                && ByteBuffer.wrap(header).getLong(Long.BYTES) == NAMED
                && !Arrays.equals(header, 0, HEADER_BYTES, namedHeader(pack), 0, HEADER_BYTES);
    }

    private byte[] saltedHeader() {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return ByteBuffer.allocate(HEADER_BYTES).putLong(MAGIC).put(salt).array();
    }

    /** Encodes an object that consists of a header and one frame. */
    byte[] sealObject(String name, byte[] raw) {
        return seal(saltedHeader(), name, List.of(compress(raw)));
    }

    /**
     * Decodes an object that {@link #sealObject} encoded.
     *
     * @throws StorageException {@code CORRUPT} if the object is damaged
     */
    byte[] openObject(String name, byte[] object) {
        if (object.length < HEADER_BYTES) {
            throw new StorageException(ErrorCode.CORRUPT, name + " is truncated");
        }
        int length = object.length - HEADER_BYTES;
        return open(
                object,
                new Place(name, HEADER_BYTES, length),
                ByteBuffer.wrap(object, HEADER_BYTES, length));
    }

    static boolean hasMagic(byte[] object) {
        return object.length >= Long.BYTES && ByteBuffer.wrap(object).getLong() == MAGIC;
    }

    /** Compresses a frame. Thread-safe. */
    Frame compress(byte[] raw) {
        return new Frame(raw.length, compression.compress(raw));
    }

    /** Returns the length that a frame has in its pack. */
    int sealedBytes(Frame frame) {
        return Integer.BYTES
                + frame.compressed.remaining()
                + (key.isEmpty() ? CHECKSUM_BYTES : TAG_BITS / Byte.SIZE);
    }

    /** Returns a pack, in which each frame is encrypted or has its checksum. Thread-safe. */
    byte[] seal(byte[] header, String name, List<Frame> frames) {
        ByteBuffer pack =
                ByteBuffer.allocate(
                        HEADER_BYTES + frames.stream().mapToInt(this::sealedBytes).sum());
        pack.put(header);
        for (Frame frame : frames) {
            int offset = pack.position();
            pack.putInt(frame.rawBytes).put(frame.compressed.duplicate());
            ByteBuffer plain = pack.slice(offset, pack.position() - offset);
            if (key.isEmpty()) {
                pack.putInt(checksum(plain));
            } else {
                encrypt(header, name, plain, pack.position(offset), key.get());
            }
        }
        return pack.array();
    }

    private static void encrypt(
            byte[] header, String name, ByteBuffer plain, ByteBuffer pack, BackupKey key) {
        try {
            var _ =
                    cipher(Cipher.ENCRYPT_MODE, header, name, pack.position(), key)
                            .doFinal(plain, pack);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a JDK without AES-GCM", e);
        }
    }

    /**
     * Verifies, decrypts and decompresses a frame.
     *
     * @throws StorageException {@code CORRUPT} if it is damaged
     */
    byte[] open(byte[] header, Place place, ByteBuffer sealed) {
        ByteBuffer frame = unseal(header, place, sealed.slice());
        int size = frame.remaining() < Integer.BYTES ? -1 : frame.getInt();
        if (size < 0 || size > MOST_RAW_BYTES) {
            throw damaged(place);
        }
        try {
            return compression.decompress(frame, size);
        } catch (IllegalArgumentException e) {
            throw damaged(place, e);
        }
    }

    private ByteBuffer unseal(byte[] header, Place place, ByteBuffer sealed) {
        if (!hasMagic(header)) {
            throw damaged(place);
        }
        if (key.isEmpty()) {
            if (isOfOtherPack(header, place.pack())) {
                throw new StorageException(
                        ErrorCode.CORRUPT,
                        place.pack() + " is damaged, or was replaced by another object");
            }
            int length = sealed.limit() - CHECKSUM_BYTES;
            if (length < 0 || sealed.getInt(length) != checksum(sealed.slice(0, length))) {
                throw damaged(place);
            }
            return sealed.limit(length);
        }
        try {
            return ByteBuffer.wrap(
                    cipher(Cipher.DECRYPT_MODE, header, place.pack(), place.offset(), key.get())
                            .doFinal(sealed.array(), sealed.arrayOffset(), sealed.limit()));
        } catch (AEADBadTagException e) {
            throw damaged(place, e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a JDK without AES-GCM", e);
        }
    }

    private static Cipher cipher(int mode, byte[] header, String pack, int offset, BackupKey key)
            throws GeneralSecurityException {
        byte[] salt = Arrays.copyOfRange(header, HEADER_BYTES - SALT_BYTES, HEADER_BYTES);
        SecretKey own = key.derive(salt, "ashlar backup pack");
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(8, offset).array();
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, own, new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(pack.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    private static StorageException damaged(Place place) {
        return new StorageException(ErrorCode.CORRUPT, text(place));
    }

    private static StorageException damaged(Place place, Exception why) {
        return new StorageException(ErrorCode.CORRUPT, text(place), why);
    }

    private static String text(Place place) {
        return "%s is damaged at %s".formatted(place.pack(), place.offset());
    }
}
