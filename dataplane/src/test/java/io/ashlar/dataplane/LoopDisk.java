package io.ashlar.dataplane;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A real file system in a file. A test that makes one is skipped unless root runs it. */
public final class LoopDisk implements AutoCloseable {

    private final Path image;
    private final Path at;
    private final int sectorBytes;

    /** Makes it in {@code image}, and mounts it. */
    public LoopDisk(Path image, String type, long bytes, Path at) throws IOException {
        this(image, type, bytes, 512, at);
    }

    /** The same on a disk with logical sectors of this size. */
    public LoopDisk(Path image, String type, long bytes, int sectorBytes, Path at)
            throws IOException {
        this.sectorBytes = sectorBytes;
        this.image = image;
        this.at = Files.createDirectories(at);
        assumeTrue(Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0), "needs root");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(bytes);
        }
        String tools =
                Map.of("xfs", "xfsprogs", "btrfs", "btrfs-progs").getOrDefault(type, "e2fsprogs");
        String mkfs = "mkfs." + type;
        assumeTrue(
                run("sh", "-c", "command -v $0 >/dev/null", mkfs), "install the package " + tools);
        assertTrue(run(mkfs, "-q", image.toString()), mkfs + " has failed");
        assumeTrue(mount(), "needs loop devices");
    }

    private boolean mount() throws IOException {
        // A device that is detached while mounted goes away when it is unmounted.
        String script =
                "disk=$(losetup --find --show --sector-size $0 \"$1\") || exit;"
                        + " mount $disk \"$2\"; code=$?; losetup --detach $disk; exit $code";
        return run("sh", "-c", script, sectorBytes + "", image.toString(), at.toString());
    }

    public void remount() throws IOException {
        close();
        assertTrue(mount());
    }

    /** Every write hangs until that is closed. */
    public Closeable freeze() throws IOException {
        assertTrue(run("fsfreeze", "--freeze", at.toString()));
        return () -> assertTrue(run("fsfreeze", "--unfreeze", at.toString()));
    }

    /** Whether there is such a program, and it succeeds. */
    public static boolean run(String... command) throws IOException {
        try {
            return new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains("No such file")) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        assertTrue(run("umount", at.toString()));
    }
}
