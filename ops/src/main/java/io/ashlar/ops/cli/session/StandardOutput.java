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

/** Remembers why it could not be written: a {@link java.io.PrintWriter} keeps that to itself. */
public final class StandardOutput extends FilterOutputStream {

    private static final Path STDOUT = Path.of("/proc/self/fd/1");

    /** Of a file's mode: what it is. */
    private static final int TYPE = 0xF000;

    private static final int PIPE = 0x1000;
    private static final int SOCKET = 0xC000;

    private final boolean piped;
    private volatile Optional<IOException> failure = Optional.empty();

    /**
     * Writes on.
     *
     * @param piped whether by another process, which may leave when it has seen enough
     */
    StandardOutput(OutputStream out, boolean piped) {
        super(out);
        this.piped = piped;
    }

    /** This process's own. */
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

    /** Why somebody misses what was printed; empty if nobody does. */
    public Optional<String> writeError() {
        return failure.filter(_ -> !piped).map(Reason::of);
    }
}
