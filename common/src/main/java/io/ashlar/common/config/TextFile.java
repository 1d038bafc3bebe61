package io.ashlar.common.config;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The lines of a text file that a user has edited. The file may be UTF-8 or UTF-16, with or without
 * a byte-order mark, and with any line endings. All text files that users supply are read through
 * this class.
 *
 * @param path the file's path, for error messages
 * @param lines the trimmed lines. Tabs and Unicode spaces become plain spaces, and zero-width
 *     characters are removed
 */
public record TextFile(Path path, List<String> lines) {

    private static final int MAX_BYTES = 16 << 20;
    private static final int HEAD_BYTES = 4;
    private static final char MARK = '\uFEFF';

    private static final Pattern LINE_END = Pattern.compile("\\R");
    private static final Pattern SPACE = Pattern.compile("[\\p{Z}\\t]");
    private static final Pattern INVISIBLE =
            Pattern.compile("[\\x{200B}-\\x{200D}\\x{2060}\\x{FEFF}]");
    private static final Pattern NO_TEXT = Pattern.compile("[\\x00-\\x08\\x0E-\\x1F]");

    /** Copies the list. */
    public TextFile {
        lines = List.copyOf(lines);
    }

    /**
     * Reads a file.
     *
     * @throws StorageException {@code INVALID}, naming the file and, where it applies, the line
     */
    public static TextFile read(Path path) {
        return of(path, bytes(path));
    }

    /**
     * Decodes bytes that were already obtained from {@code path}, for example as a script's output.
     */
    public static TextFile of(Path path, byte[] bytes) {
        return new TextFile(path, lines(path, bytes));
    }

    /** Opens a large file for streaming. The encoding is detected from its first bytes. */
    public static BufferedReader open(Path path) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(path));
        try {
            in.mark(HEAD_BYTES);
            Charset charset = charset(in.readNBytes(HEAD_BYTES));
            in.reset();
            BufferedReader text = new BufferedReader(new InputStreamReader(in, charset));
            text.mark(1);
            if (text.read() != MARK) {
                text.reset();
            }
            return text;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    private static byte[] bytes(Path path) {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw StorageException.invalid(path + " is longer than " + new ByteSize(MAX_BYTES));
            }
            return bytes;
        } catch (NoSuchFileException e) {
            throw new StorageException(ErrorCode.INVALID, path + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "%s cannot be read by %s: change its owner or its permissions"
                            .formatted(path, System.getProperty("user.name", "this user")),
                    e);
        } catch (IOException e) {
            String why =
                    Files.isDirectory(path) ? "is a directory" : "cannot be read: " + Reason.of(e);
            throw new StorageException(ErrorCode.INVALID, path + " " + why, e);
        }
    }

    private static List<String> lines(Path path, byte[] bytes) {
        Charset charset = charset(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CoderResult result = charset.newDecoder().decode(ByteBuffer.wrap(bytes), out, true);
        String text = out.flip().toString();
        List<String> lines = Arrays.asList(LINE_END.split(text, -1));
        if (result.isError()) {
            throw wrong(path, lines.size(), "is not " + charset + "; save the file as UTF-8");
        }
        for (int i = 0; i < lines.size(); i++) {
            if (NO_TEXT.matcher(lines.get(i)).find()) {
                throw wrong(path, i + 1, "is not text; save the file as UTF-8");
            }
        }
        return lines.stream().map(TextFile::plain).toList();
    }

    /** UTF-8 text begins neither with a byte of UTF-16's byte-order mark, nor with zero bytes. */
    private static Charset charset(byte[] bytes) {
        if (bytes.length > 0 && (bytes[0] == (byte) 0xFE || bytes[0] == (byte) 0xFF)) {
            return StandardCharsets.UTF_16;
        }
        for (int i = 0; i < Math.min(bytes.length, HEAD_BYTES); i++) {
            if (bytes[i] == 0) {
                return i % 2 == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
            }
        }
        return StandardCharsets.UTF_8;
    }

    private static String plain(String line) {
        return SPACE.matcher(INVISIBLE.matcher(line).replaceAll("")).replaceAll(" ").strip();
    }

    /** Returns the exception for an invalid line. Lines are numbered from 1. */
    public StorageException wrong(int line, String why) {
        return wrong(path, line, why);
    }

    private static StorageException wrong(Path path, int line, String why) {
        return StorageException.invalid(path + ": line " + line + " " + why);
    }
}
