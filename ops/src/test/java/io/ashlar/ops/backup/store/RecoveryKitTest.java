package io.ashlar.ops.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.BucketSettings;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the format of recovery kits. */
class RecoveryKitTest {
    private static final StoreDefinition STORE =
            new StoreDefinition(
                    "main",
                    "s3://b/p",
                    "k".repeat(44),
                    new BucketSettings(
                            "https://s3.example.org", "eu", "one\ntwo", true, "id", "se:c#ret"));
    private static final String VERSION_1 =
"""
ashlar-recovery-kit: 1
name: main
location: s3://b/p
key: kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk
endpoint: https://s3.example.org
region: eu
addressing: virtual
access-key: id
secret-key: se:c#ret
ca: one
ca: two
checksum: b43e5be7
""";

    @Test
    void version1KeepsItsText() {
        assertEquals(VERSION_1, RecoveryKit.encode(STORE));
        assertEquals(STORE, RecoveryKit.decode(VERSION_1));
        assertFalse((STORE + " " + STORE.bucket()).matches(".*(kkk|c#ret).*"));
    }

    @Test
    void survivesAnEditorOnAnotherSystem(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("kit");
        RecoveryKit.write(file, STORE);
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        String text =
                "\uFEFF"
                        + Files.readString(file)
                                .replace("\n", " \r\n")
                                .replace("name:", "# note\r\n  Name :");
        for (Charset charset :
                List.of(UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            assertEquals(STORE, RecoveryKit.read(Files.writeString(file, text, charset)));
        }
    }

    @Test
    void detectsEveryTruncationAndTypingError() {
        for (int i = 0; i < VERSION_1.length() - 1; i++) {
            String head = VERSION_1.substring(0, i);
            for (String text : List.of(head, head + "Q" + VERSION_1.substring(i + 1))) {
                StorageException e =
                        assertThrows(StorageException.class, () -> RecoveryKit.decode(text), text);
                assertFalse(e.toString().contains("kkk"));
            }
        }
    }

    @Test
    void neverOverwritesAnotherKit(@TempDir Path directory) {
        Path file = directory.resolve("kit");
        RecoveryKit.write(file, STORE);
        RecoveryKit.write(file, STORE);
        assertThrows(
                StorageException.class,
                () -> RecoveryKit.write(file, STORE.with(BucketSettings.NONE)));
        assertEquals(STORE, RecoveryKit.read(file));
    }
}
