package io.ashlar.ops.apiclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Reads the secret of an API token. No message repeats the text, which may be another secret. */
public final class TokenFile {
    private static final int MAX_INPUT_BYTES = 64 << 10;

    private TokenFile() {}

    /** Reads a file, or standard input for {@code -}. */
    public static String read(Path file) {
        return secret(text(file));
    }

    /** Reads any credentials from a file, or from standard input for {@code -}. */
    public static TextFile text(Path file) {
        if (!file.toString().equals("-")) {
            return TextFile.read(file);
        }
        try {
            return TextFile.of(Path.of("standard input"), System.in.readNBytes(MAX_INPUT_BYTES));
        } catch (IOException e) {
            throw StorageException.io("cannot read standard input", e);
        }
    }

    /** Parses text, whose source is named in messages. */
    public static String parse(String source, String text) {
        return secret(TextFile.of(Path.of(source), text.getBytes(UTF_8)));
    }

    private static String secret(TextFile file) {
        List<String> lines =
                file.lines().stream()
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .toList();
        // No other file's content may leave this machine.
        if (lines.size() != 1 || !lines.getFirst().matches("ashlar_[!-~]+")) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    file.path() + " must have one line with the secret of a token");
        }
        return lines.getFirst();
    }
}
