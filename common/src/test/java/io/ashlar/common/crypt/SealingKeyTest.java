package io.ashlar.common.crypt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SealingKeyTest {
    private static final String ZERO_KEY = "A".repeat(43) + "=";

    /** The text "secret" with the subject "a" and a key of zeros, encrypted by OpenSSL. */
    private static final String GOLDEN = "AQEBAQEBAQEBAQEBBiWgGB/9b4MSJ72NIVauJT1oIVaxTQ==";

    @TempDir Path directory;

    private SealingKey key(String text) throws IOException {
        Path file = Files.writeString(directory.resolve(SealingKey.FILE), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return SealingKey.in(directory).orElseThrow();
    }

    @Test
    void unsealsTheStoredFormatWithAKeyFileFromWindows() throws IOException {
        assertEquals("secret", key("\uFEFF# key\r\n" + ZERO_KEY + "\r\n").unseal("a", GOLDEN));
    }

    @Test
    void sealsWithANewNonceEachTime() throws IOException {
        SealingKey key = key(SealingKey.generate());
        assertEquals("secret", key.unseal("a", key.seal("a", "secret")));
        assertNotEquals(key.seal("a", "secret"), key.seal("a", "secret"));
    }

    @Test
    void refusesAnotherKeyAnotherSubjectAndDamagedText() throws IOException {
        SealingKey other = key(SealingKey.generate());
        assertThrows(StorageException.class, () -> other.unseal("a", GOLDEN));
        SealingKey key = key(ZERO_KEY);
        assertThrows(StorageException.class, () -> key.unseal("b", GOLDEN));
        for (String damaged : List.of("", "?", GOLDEN.substring(0, 20), GOLDEN.substring(4))) {
            assertThrows(StorageException.class, () -> key.unseal("a", damaged));
        }
    }

    @Test
    void theFirstKeySealsAndEveryKeyUnseals() throws IOException {
        String first = SealingKey.generate();
        SealingKey both = key(first + ZERO_KEY);
        assertEquals("secret", both.unseal("a", GOLDEN));
        assertFalse(both.isCurrent("a", GOLDEN));
        assertEquals("secret", key(first).unseal("a", both.seal("a", "secret")));
        assertThrows(StorageException.class, () -> key(first + "password"));
    }

    @Test
    void theFileIsOptionalAndAnErrorDoesNotQuoteIt() {
        assertEquals(Optional.empty(), SealingKey.in(directory));
        String message = assertThrows(StorageException.class, () -> key("password")).toString();
        assertFalse(message.contains("password"), message);
    }
}
