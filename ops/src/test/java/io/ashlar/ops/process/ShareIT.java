package io.ashlar.ops.process;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code ops/testing/run share}: the image's NFS server, with single requests. */
@Tag("long")
class ShareIT {

    private static final Duration LIMIT = Duration.ofMinutes(15);

    @Test
    void theServerKeepsWhatItHasConfirmed() {
        Program.requireRoot("only root mounts file systems");
        Program.require("mmdebstrap", "mmdebstrap");
        Program.require("umoci", "umoci");
        Program.require("ganesha.nfsd", "nfs-ganesha-vfs");
        Program.run(LIMIT, Path.of("image", "build").toAbsolutePath().toString(), "--base");

        Program.runScenarios(
                LIMIT,
                "share",
                List.of(
                        "attributes",
                        "attributes-with-version-4",
                        "directory-delegation",
                        "full",
                        "upgrade",
                        "reused-device"));
    }
}
