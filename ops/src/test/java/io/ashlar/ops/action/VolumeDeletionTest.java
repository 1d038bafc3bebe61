package io.ashlar.ops.action;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.DeleteVolume;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.ops.backup.Backups;
import io.ashlar.ops.backup.SampleBackups;
import io.ashlar.ops.console.MemoryCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the deletion of a volume whose last client has just detached. */
class VolumeDeletionTest {

    private static final Answer IN_USE = new Answer.Rejected(ErrorCode.IN_USE, "by server-1");

    private final Group group = new Group();
    private int pauses;

    /** A fake metadata group in which the lease ends after {@code rejections} requests. */
    private static final class Group implements MetadataClient {
        Answer first = IN_USE;
        int rejections;
        int requests;

        @Override
        public Answer submit(Command command) {
            return requests++ < rejections ? first : new Answer.Done();
        }

        @Override
        public Answer ask(Query query) {
            throw new IllegalStateException("nothing is asked");
        }

        @Override
        public void close() {}
    }

    private Answer delete() {
        return new VolumeDeletion(group, () -> pauses++).submit(new DeleteVolume("v", false));
    }

    @Test
    void waitsForAnIdleLeaseToEnd() {
        group.rejections = 12;
        assertEquals(new Answer.Done(), delete());
        assertEquals(12, pauses);
    }

    @Test
    void givesUpOnAVolumeThatIsInUse() {
        group.rejections = Integer.MAX_VALUE;
        assertEquals(IN_USE, delete());
        assertEquals(30, group.requests);
    }

    @Test
    void doesNotRetryOtherErrors() {
        group.first = new Answer.Rejected(ErrorCode.NOT_FOUND, "no volume 'v'");
        group.rejections = 1;
        assertEquals(group.first, delete());
        assertEquals(0, pauses);
    }

    @Test
    void releasesTheBackupOfAnInterruptedRestore(@TempDir Path store) {
        MemoryCluster cluster = new MemoryCluster();
        cluster.create("v", 1);
        cluster.create("other", 1);
        UUID id = new UUID(7, 7);
        RewriteSource source =
                new RewriteSource(
                        RewriteSource.Kind.RESTORE,
                        "db@monday",
                        "1",
                        0,
                        store.toString(),
                        "",
                        false);
        VolumeId volume = MetadataRequests.over(cluster).volume("v").volume().id();
        RewriteRow row =
                RewriteRow.of(
                        volume, id, source, "until", RewriteProgress.Undo.SNAPSHOT, id, "a test");
        cluster.submit(new Command.StartRewrite(row, 0, false));
        try (Backups backups = SampleBackups.create(store, "monday")) {
            backups.hold(backups.find("db", Optional.of("monday")), id, "a test").close();

            new VolumeDeletion(cluster).run(new DeleteVolume("other", true), Assertions::fail);
            assertEquals(1, backups.holds(Optional.empty()).size());
            new VolumeDeletion(cluster).run(new DeleteVolume("v", true), Assertions::fail);
            assertEquals(List.of(), backups.holds(Optional.empty()));
        }
    }
}
