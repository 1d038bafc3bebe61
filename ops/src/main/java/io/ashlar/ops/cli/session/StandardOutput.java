package io.ashlar.ops.cli.session;

import io.ashlar.common.error.Reason;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An output stream that remembers its last write error, which a {@link java.io.PrintWriter} would
 * swallow. It lets a command fail if its output was lost, for example on a full disk.
 */
public final class StandardOutput extends FilterOutputStream {

    private static final Path STDOUT = Path.of("/proc/self/fd/1");

    /** {@code S_IFMT}: the bits of a file mode that hold the file's type. */
    private static final int TYPE = 0xF000;

    private static final int PIPE = 0x1000;
    private static final int SOCKET = 0xC000;

    private final boolean piped;
    private volatile Optional<IOException> failure = Optional.empty();

    /**
     * Wraps a stream.
     *
     * @param piped whether it is a pipe or socket, whose reader may close it early as {@code head}
     *     does
     */
    StandardOutput(OutputStream out, boolean piped) {
        super(out);
        this.piped = piped;
    }

    /** Wraps this process's standard output. */
    public static StandardOutput ofProcess() {
        return new StandardOutput(new FileOutputStream(FileDescriptor.out), isPipe(STDOUT));
    }

    static boolean isPipe(Path output) {
        try {
            int type = (int) Files.getAttribute(output, "unix:mode") & TYPE;
            return type == PIPE || type == SOCKET;
        } catch (IOException e) {
            return true; // closed
        }
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        try {
            out.write(bytes, from, length);
        } catch (IOException e) {
            failure = Optional.of(e);
            throw e;
        }
    }

    /** Returns the reason why output was lost. Errors on a pipe or socket are ignored. */
    public Optional<String> writeError() {
        return failure.filter(_ -> !piped).map(Reason::of);
    }
}
