package io.ashlar.ops.machine.setup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.NativeFunction;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The daemons' user, for a process that runs as root. That user can put links into its own
 * directories, so root never writes there with its own rights.
 */
record ServiceAccount(int uid, int gid) implements Account {

    static ServiceAccount named(String user) {
        Tool.Ended entry = new Tool("getent", "libc-bin").end("passwd", user);
        if (entry.code() != 0) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the user %s does not exist: install the package, or add --dir DIR"
                            .formatted(user));
        }
        String[] fields = entry.output().split(":", -1);
        return new ServiceAccount(Integer.parseInt(fields[2]), Integer.parseInt(fields[3]));
    }

    @Override
    public void run(FileWork work) throws IOException {
        try {
            set("setfsgid", gid);
            set("setfsuid", uid);
            work.run();
        } finally {
            set("setfsuid", 0);
            set("setfsgid", 0);
        }
    }

    /**
     * These calls affect one thread. They return the previous id, so only a second call shows a
     * failure.
     */
    private static void set(String function, int id) throws IOException {
        NativeFunction setId = NativeFunction.named(function);
        long _ = setId.call(id, 0);
        if ((int) setId.call(id, 0) != id) {
            throw new IOException("%s(%d) is not permitted".formatted(function, id));
        }
    }

    /** Root stops at the first directory whose entries another user controls. */
    @Override
    public void own(Path directory) throws IOException {
        Path at = directory.resolve("/");
        for (Path name : directory) {
            at = at.resolve(name);
            if (!Files.exists(at, NOFOLLOW_LINKS)) {
                Files.createDirectory(at);
                Files.setPosixFilePermissions(at, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
            if (!isControlledByRoot(at)) {
                run(() -> Account.create(directory));
                return;
            }
        }
        Files.setPosixFilePermissions(at, PosixFilePermissions.fromString("rwxr-x---"));
        Files.setAttribute(at, "unix:gid", gid);
        Files.setAttribute(at, "unix:uid", uid);
    }

    /** In a sticky directory, others can add entries, but cannot replace those of root. */
    private static boolean isControlledByRoot(Path path) throws IOException {
        int mode = (Integer) Files.getAttribute(path, "unix:mode");
        boolean sticky = (mode & 01000) != 0;
        return Files.getAttribute(path, "unix:uid", NOFOLLOW_LINKS).equals(0)
                && Files.getAttribute(path, "unix:uid").equals(0)
                && (sticky || (mode & 022) == 0);
    }
}
