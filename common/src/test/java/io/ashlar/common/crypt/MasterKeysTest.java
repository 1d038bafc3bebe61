package io.ashlar.common.crypt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MasterKeysTest {

    private static final String OLD = "0123456789abcdef".repeat(4);
    private static final String NEW = "fedcba9876543210".repeat(4);

    @TempDir private Path directory;

    private Path file;

    @BeforeEach
    void name() {
        file = directory.resolve("master.keys");
    }

    private MasterKeys keys(String text, Charset charset) throws IOException {
        Files.write(file, text.getBytes(charset));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        return MasterKeys.open(file);
    }

    private MasterKeys keys(String text) throws IOException {
        return keys(text, StandardCharsets.UTF_8);
    }

    private static ErrorCode refusal(MasterKeys keys, WrappedKey wrapped) {
        return assertThrows(StorageException.class, () -> keys.unwrap(wrapped, "volume 'v'"))
                .code();
    }

    /** The expected bytes come from another implementation of RFC 5869. */
    @Test
    void aDerivedKeyKeepsItsBytesAndLosesItsSaltWhenRewrapped() throws IOException {
        MasterKeys old = keys("2026 " + OLD);
        WrappedKey derived = WrappedKey.derived(old.current(), "seed");
        assertEquals(
                "hkdf:19b25856e1c150ca834cffc8b59b23adbd0ec0389e58eb22b3b64768098d002b",
                derived.sealed());
        VolumeKey key = old.unwrap(WrappedKey.parse(derived.toString()), "v");
        assertEquals(
                "e127441570f3135d4a6b97163796cbb7823fcebdb7395454e91a0e8cbc376155"
                        + "3d18e29636d2a5ef4dbedaef6f4001f75897ebef38e687b922b376b50db28de1",
                HexFormat.of().formatHex(key.secret()));

        WrappedKey damaged = new WrappedKey(derived.id(), derived.master(), derived.sealed() + "0");
        assertEquals(ErrorCode.LOCKED, refusal(old, damaged));

        MasterKeys next = keys("2027 " + NEW);
        assertEquals(ErrorCode.LOCKED, refusal(next, derived));
        assertEquals(Optional.empty(), next.wrap(key).salt());
        assertEquals(key, next.unwrap(next.wrap(key), "v"));
    }

    @Test
    void theFirstWrapsAndAllUnwrap() throws IOException {
        VolumeKey key = VolumeKey.random();
        WrappedKey before = keys("2026 " + OLD).wrap(key);
        MasterKeys both = keys("2027 " + NEW + "\n2026 " + OLD + "\n");
        WrappedKey after = both.wrap(both.unwrap(before, "volume 'v'"));
        assertEquals("2027", after.master().name());
        assertEquals(both.current(), after.master());
        assertEquals(before.id(), after.id());
        assertEquals(after, WrappedKey.parse(after.toString()));
        assertEquals(key, keys("2027 " + NEW).unwrap(after, "volume 'v'"));
    }

    @Test
    void aWrongOrMissingKeyOpensNothing() throws IOException {
        WrappedKey wrapped = keys("2026 " + OLD).wrap(VolumeKey.random());
        assertEquals(ErrorCode.LOCKED, refusal(keys("2026 " + NEW), wrapped));
        assertEquals(ErrorCode.LOCKED, refusal(keys("2027 " + NEW), wrapped));
        assertEquals(ErrorCode.LOCKED, refusal(MasterKeys.NONE, wrapped));
        WrappedKey other =
                new WrappedKey(VolumeKey.random().id(), wrapped.master(), wrapped.sealed());
        assertEquals(ErrorCode.LOCKED, refusal(keys("2026 " + OLD), other), "of another volume");
    }

    @Test
    void readsWhatPeopleAndTheirEditorsWrite() throws IOException {
        VolumeKey key = VolumeKey.random();
        WrappedKey wrapped = keys("2026 " + OLD).wrap(key);
        String text =
                "\uFEFF# made on monday\r\n\r\n 2026\t" + OLD.toUpperCase(Locale.ROOT) + " # old";
        assertEquals(key, keys(text).unwrap(wrapped, "volume 'v'"));
        assertEquals(key, keys(text, StandardCharsets.UTF_16LE).unwrap(wrapped, "volume 'v'"));
        String base64 = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(OLD));
        assertEquals(key, keys("2026 " + base64 + "\r\n").unwrap(wrapped, "volume 'v'"));
        String groups = "2026 " + OLD.replaceAll("(.{8})", "$1 ");
        assertEquals(key, keys(groups).unwrap(wrapped, "volume 'v'"));
        assertEquals(key, keys("renamed " + OLD).unwrap(wrapped, "volume 'v'"));
    }

    @Test
    void reportsAnInvalidLineWithoutItsContent() {
        for (String text :
                new String[] {
                    OLD,
                    "a " + OLD + "0",
                    "a " + OLD.substring(2),
                    "a b " + OLD,
                    "a " + OLD + "\na " + OLD
                }) {
            StorageException e = assertThrows(StorageException.class, () -> keys(text));
            assertEquals(ErrorCode.INVALID, e.code());
            String message = String.valueOf(e.getMessage());
            assertTrue(message.contains("line " + text.lines().count()), message);
            assertFalse(message.contains(OLD), message);
        }
        assertThrows(StorageException.class, () -> keys("# nothing\n"));
    }

    @Test
    void aWorldReadableFileIsRefused() throws IOException {
        keys("2026 " + OLD);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        StorageException e = assertThrows(StorageException.class, () -> MasterKeys.open(file));
        assertTrue(String.valueOf(e.getMessage()).contains("chmod"));
    }

    @Test
    void aFailedReloadKeepsTheOldKeys() throws IOException {
        MasterKeys keys = keys("2026 " + OLD);
        WrappedKey wrapped = keys.wrap(VolumeKey.random());
        Files.writeString(file, "nonsense");
        assertThrows(StorageException.class, keys::readAgain);
        assertEquals(wrapped.id(), keys.unwrap(wrapped, "volume 'v'").id());
        Files.writeString(file, "2027 " + NEW);
        assertTrue(keys.readAgain().startsWith("1 master key"));
        assertEquals(ErrorCode.LOCKED, refusal(keys, wrapped));
    }

    private Path script(String text, String permissions) throws IOException {
        Path script = Files.writeString(Files.createTempFile(directory, "fetch", ""), text);
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString(permissions));
    }

    @Test
    void aScriptPrintsThemAndIsAskedAgainAtAReload() throws IOException {
        MasterId first = keys("2026 " + OLD).current();
        MasterKeys keys = MasterKeys.open(script("#!/bin/sh\ncat " + file, "rwxr-xr-x"));
        assertEquals(first, keys.current());

        MasterId second = keys("2027 " + NEW + "\r\n", StandardCharsets.UTF_16).current();
        keys.readAgain();

        assertEquals(second, keys.current());
    }

    private static void refused(String why, Path script, int seconds) {
        StorageException e =
                assertThrows(
                        StorageException.class,
                        () -> KeySource.read(script, Duration.ofSeconds(seconds)));
        assertTrue(String.valueOf(e.getMessage()).contains(why), e.getMessage());
    }

    @Test
    void aScriptThatFailsGivesNoKeyAndTheCauseIsNamed() throws IOException {
        String prints = "#!/bin/sh\necho 2026 " + OLD + "\n";
        refused("exit code 3", script(prints + "exit 3", "rwx------"), 30);
        refused("chmod", script(prints, "rwxrwxrwx"), 30);
        refused("chmod", script(prints, "rw-------"), 30);
        refused("without CR", script(prints.replace("\n", "\r\n"), "rwx------"), 30);
        refused("prints more than", script("#!/bin/sh\nexec yes", "rwx------"), 30);
        refused("did not exit", script(prints + "exec tail -f /dev/null", "rwx------"), 1);
    }
}
