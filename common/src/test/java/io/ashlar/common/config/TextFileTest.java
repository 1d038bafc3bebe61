package io.ashlar.common.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A text file yields the same lines in every encoding and with any line endings. */
class TextFileTest {

    private static final List<String> LINES = List.of("a b", "", "zürich = 1", "");

    @TempDir Path scratch;

    private List<String> read(String text, Charset charset) throws IOException {
        return TextFile.read(Files.write(scratch.resolve("file"), text.getBytes(charset))).lines();
    }

    private String refusal(byte... bytes) throws IOException {
        Path file = Files.write(scratch.resolve("file"), bytes);
        return String.valueOf(
                assertThrows(StorageException.class, () -> TextFile.read(file)).getMessage());
    }

    @Test
    void anyUnicodeEncodingMeansTheSame() throws IOException {
        String text = "a b\n\nzürich = 1\n";
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            assertEquals(LINES, read(text, charset), charset + " without a mark");
            assertEquals(LINES, read("\uFEFF" + text, charset), charset + " with a mark");
        }
    }

    @Test
    void anyLineEndsAndSpacesMeanTheSame() throws IOException {
        assertEquals(LINES, read("a b\r\n\r\nzürich = 1\r\n", UTF_8));
        assertEquals(LINES, read("a b\r\rzürich = 1\r", UTF_8));
        assertEquals(LINES, read(" a\tb \n\u00A0\nzürich\u00A0=\u2007\u200B1\t\n", UTF_8));
    }

    @Test
    void anEmptyFileIsOneEmptyLine() throws IOException {
        assertEquals(List.of(""), read("", UTF_8));
    }

    @Test
    void namesTheLineThatIsNotUnicode() throws IOException {
        String refusal = refusal("a\nb\nz\u00FCrich\n".getBytes(ISO_8859_1));

        assertTrue(refusal.contains("file: line 3 is not UTF-8"), refusal);
    }

    @Test
    void rejectsBinaryFiles() throws IOException {
        assertTrue(refusal((byte) 'a', (byte) '\n', (byte) 1).contains("line 2 is not text"));
        String missing =
                String.valueOf(
                        assertThrows(
                                        StorageException.class,
                                        () -> TextFile.read(scratch.resolve("missing")))
                                .getMessage());
        assertTrue(missing.endsWith("missing does not exist"), missing);
    }
}
