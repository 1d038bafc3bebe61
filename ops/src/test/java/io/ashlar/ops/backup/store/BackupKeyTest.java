package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelBackups.prune;
import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupKeyTest {
    private static final String SECRET = "q83vEjRWeJCrze8SNFZ4kKvN7xI0VniQq83vEjRWeJA=";
    private static final String COMMENT = "# the key of the nightly backups, keep a copy";

    @TempDir private Path directory;

    private final ModelBackups model = new ModelBackups();

    private BackupKey key(byte[] content, String mode) throws IOException {
        Path file = Files.write(directory.resolve("key"), content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
        return BackupKey.read(file);
    }

    private BackupKey key(String text) throws IOException {
        return key(text.getBytes(StandardCharsets.UTF_8), "rw-------");
    }

    private Backups with(BackupKey key) {
        return new Backups(
                model.store,
                Optional.of(key),
                new PlainCompression(),
                model.volumeStore().environment());
    }

    @Test
    void anyEncodingOfALineIsTheSameKey() throws IOException {
        String expected = key(SECRET).checkValue("db");
        for (Charset charset :
                List.of(
                        StandardCharsets.UTF_8,
                        StandardCharsets.UTF_16LE,
                        StandardCharsets.UTF_16BE)) {
            BackupKey key =
                    key(("\uFEFF\r\n" + SECRET + " \r\n\r\n").getBytes(charset), "rw-------");
            assertEquals(expected, key.checkValue("db"));
            assertEquals(List.of(), key.warnings());
        }
    }

    @Test
    void aFileWithoutAKeyIsRefused() {
        assertFails("is empty", () -> key("\n"));
        assertFails("too short", () -> key("secret\n"));
        assertFails("has 2 lines", () -> key("# key\n" + SECRET));
    }

    @Test
    void severalLinesBeginNoStore() throws IOException {
        for (String first : List.of(SECRET, COMMENT, "-----BEGIN ENCRYPTED PRIVATE KEY-----")) {
            Backups backups = with(key(first + "\n" + SECRET + "\n"));
            assertFails("has 2 lines", () -> model.create(backups, "monday"));
            assertEquals(List.of(), model.store.names(""));
        }
    }

    @Test
    void aStoreWhoseKeyIsACommentStaysReadable() throws IOException {
        model.create(with(new BackupKey(COMMENT.getBytes(StandardCharsets.UTF_8))), "monday");
        BackupKey key = key(COMMENT + "\n" + SECRET);
        assertEquals(
                List.of(), with(key).verify(with(key).list(Optional.empty())).getFirst().damage());
        assertTrue(key.warnings().getFirst().contains("no secret"));
        assertFails("no secret", () -> model.create(with(key), "tuesday"));
    }

    /** {@code openssl rand -base64 64} prints two lines. */
    @Test
    void aStoreWhoseKeyIsTheFirstOfTwoSecretLinesContinues() throws IOException {
        model.create(with(key(SECRET)), "monday");
        BackupKey key = key(SECRET + "\nq83vEjRW\n");
        assertEquals("tuesday", model.create(with(key), "tuesday").name());
        assertTrue(key.warnings().getFirst().contains("only the first"));
    }

    @Test
    void aKeyThatOtherUsersCanReadChangesNoStore() throws IOException {
        byte[] secret = SECRET.getBytes(StandardCharsets.UTF_8);
        model.create(with(key(secret, "rw-r--r--")), "monday"); // its directory keeps them out
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        for (Path above = directory.toRealPath().getParent();
                above != null;
                above = above.getParent()) {
            assertTrue(
                    Files.getPosixFilePermissions(above)
                            .contains(PosixFilePermission.OTHERS_EXECUTE),
                    "this test needs a temporary directory that all users can reach");
        }
        BackupKey exposed = key(secret, "rw-r--r--");
        assertFails("world-readable", () -> model.create(with(exposed), "tuesday"));
        assertFails("world-readable", () -> prune(with(exposed), "db", 1));
        assertEquals(1, with(exposed).list(Optional.empty()).size());
        assertTrue(exposed.warnings().getFirst().contains("chmod 600"));
    }
}
