package io.ashlar.ops.testing;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import java.nio.file.Path;
import java.util.UUID;

/** Commands that record a rewrite which no process carries out. */
public final class SampleRewrites {

    public static final UUID ID = new UUID(7, 7);
    public static final RewriteSource IMPORT =
            new RewriteSource(RewriteSource.Kind.IMPORT, "/db.img", "1", 0, "", "", false);

    private SampleRewrites() {}

    public static RewriteSource restoreFrom(Path store, String keyFile) {
        return new RewriteSource(
                RewriteSource.Kind.RESTORE, "db@monday", "1", 0, store.toString(), keyFile, false);
    }

    public static Command start(VolumeId volume, RewriteSource source, RewriteProgress.Undo undo) {
        RewriteRow row =
                RewriteRow.of(volume, ID, source, "until", undo, UUID.randomUUID(), "a test");
        return new Command.StartRewrite(row, 0, false);
    }
}
