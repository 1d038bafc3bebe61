package io.ashlar.ops.kubernetes.nfs;

import io.ashlar.common.file.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Empty directories that reserve blocks and inodes for the {@link RecoveryRecords}, so that a full
 * file system still records its clients. Ganesha takes them through {@code ashlar_share.c}.
 */
record SpareDirectories(Path parent) {

    private static final Logger LOG = LoggerFactory.getLogger(SpareDirectories.class);

    private static final int COUNT = 64;

    /** A step that needs space. */
    interface Step {
        Path run() throws IOException;
    }

    /** Replaces those that were used, as far as there is space. */
    void refill() {
        try {
            ShareLayout.directory(parent);
            for (int count = list().size(); count < COUNT; count++) {
                Files.createDirectory(parent.resolve(UUID.randomUUID().toString()));
            }
        } catch (IOException e) {
            LOG.debug("no spare directory can be created", e);
        }
    }

    /** Deletes spare directories until the step succeeds. No client may be writing. */
    Path withSpace(Step step) throws IOException {
        while (true) {
            try {
                return step.run();
            } catch (IOException e) {
                List<Path> left = list();
                if (left.isEmpty()) {
                    throw e;
                }
                Files.delete(left.getFirst());
            }
        }
    }

    private List<Path> list() throws IOException {
        return Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS)
                ? FileTree.list(parent)
                : List.of();
    }
}
