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
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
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
    private static final int HEAD = 4;

    private static final Pattern LINE_END = Pattern.compile("\\R");
    private static final Pattern SPACE = Pattern.compile("[\\p{Z}\\t]");
    private static final Pattern INVISIBLE =
            Pattern.compile("[\\x{200B}-\\x{200D}\\x{2060}\\x{FEFF}]");
    private static final Pattern NO_TEXT = Pattern.compile("[\\x00-\\x08\\x0E-\\x1F]");

    /** An encoding, and the length of its byte-order mark. */
    private record Encoding(Charset charset, int mark) {}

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
            in.mark(HEAD);
            Encoding encoding = encoding(in.readNBytes(HEAD));
            in.reset();
            in.skipNBytes(encoding.mark);
            return new BufferedReader(new InputStreamReader(in, encoding.charset));
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    private static byte[] bytes(Path path) {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new StorageException(
                        ErrorCode.INVALID, path + " is longer than " + new ByteSize(MAX_BYTES));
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
        Encoding encoding = encoding(bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes).position(encoding.mark);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CharsetDecoder decoder =
                encoding.charset
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPORT)
                        .onUnmappableCharacter(CodingErrorAction.REPORT);
        CoderResult result = decoder.decode(in, out, true);
        String text = out.flip().toString();
        List<String> lines = Arrays.asList(LINE_END.split(text, -1));
        if (result.isError()) {
            throw wrong(
                    path, lines.size(), "is not " + encoding.charset + "; save the file as UTF-8");
        }
        for (int i = 0; i < lines.size(); i++) {
            if (NO_TEXT.matcher(lines.get(i)).find()) {
                throw wrong(path, i + 1, "is not text");
            }
        }
        return lines.stream().map(TextFile::plain).toList();
    }

    /**
     * Detects the encoding. Without a byte-order mark, zero bytes indicate UTF-16, because UTF-8
     * text has none.
     */
    private static Encoding encoding(byte[] bytes) {
        int first = at(bytes, 0);
        int second = at(bytes, 1);
        if (first == 0xEF && second == 0xBB && at(bytes, 2) == 0xBF) {
            return new Encoding(StandardCharsets.UTF_8, 3);
        }
        if (first == 0xFF && second == 0xFE) {
            return new Encoding(StandardCharsets.UTF_16LE, 2);
        }
        if (first == 0xFE && second == 0xFF) {
            return new Encoding(StandardCharsets.UTF_16BE, 2);
        }
        int[] zeros = new int[2];
        for (int i = 0; i < bytes.length; i++) {
            zeros[i % 2] += bytes[i] == 0 ? 1 : 0;
        }
        if (zeros[0] == zeros[1]) {
            return new Encoding(StandardCharsets.UTF_8, 0);
        }
        return new Encoding(
                zeros[0] > zeros[1] ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE, 0);
    }

    private static int at(byte[] bytes, int index) {
        return index < bytes.length ? bytes[index] & 0xFF : -1;
    }

    private static String plain(String line) {
        return SPACE.matcher(INVISIBLE.matcher(line).replaceAll("")).replaceAll(" ").strip();
    }

    /** Returns the exception for an invalid line. Lines are numbered from 1. */
    public StorageException wrong(int line, String why) {
        return wrong(path, line, why);
    }

    private static StorageException wrong(Path path, int line, String why) {
        return new StorageException(ErrorCode.INVALID, path + ": line " + line + " " + why);
    }
}
