package io.ashlar.ops.machine.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** The user that runs the daemons. */
interface Account {

    /** The user of this process. */
    Account CURRENT =
            new Account() {
                @Override
                public void run(FileWork work) throws IOException {
                    work.run();
                }

                @Override
                public void own(Path directory) throws IOException {
                    create(directory);
                }
            };

    /** Work that reads and writes files on the calling thread. */
    interface FileWork {
        void run() throws IOException;
    }

    /** Runs the work with this user's access to files, so that the user owns what it creates. */
    void run(FileWork work) throws IOException;

    /** Creates a directory if it is missing, and gives it to this user. */
    void own(Path directory) throws IOException;

    /** Creates the missing directories of a path, and closes them to other users. */
    static void create(Path directory) throws IOException {
        Files.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---")));
    }
}
