package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.cloneSnapshot;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.SettingsRow;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CompressionSettingTest {
    private final ApiCluster cluster = new ApiCluster();
    private final VolumeId db = cluster.make("db");

    private static Command set(String value) {
        return new Command.SetLabels("db", Map.of(VolumeCompression.LABEL, value), Set.of());
    }

    @Test
    void aCloneInheritsTheSettingAndServersSeeEachChange() {
        cluster.accepted(set("zstd"));
        cluster.snapshot(db);
        VolumeId clone = cluster.volumeAfter(cloneSnapshot("db", "s", "clone", 3)).id();
        Query query = new Query.ShowCompression(List.of(db, clone, new VolumeId(99)));
        assertEquals(
                new Answer.CompressedVolumes(1, List.of(db, clone), List.of()),
                cluster.catalog.ask(query));

        cluster.accepted(new Command.SetLabels("db", Map.of(), Set.of(VolumeCompression.LABEL)));
        assertEquals(
                new Answer.CompressedVolumes(2, List.of(clone), List.of()),
                cluster.catalog.ask(query));
        assertEquals(Map.of(VolumeCompression.LABEL, "off"), cluster.row(db).labels());
    }

    @Test
    void compressionStaysOnDuringARewrite() {
        RewriteAttempt attempt = new RewriteAttempt(cluster.catalog.tables(), db);
        cluster.accepted(attempt.start(RewriteAttempt.BACKUP, false));
        cluster.accepted(set("zstd"));
        cluster.refused(ErrorCode.IN_USE, set("off"));
        cluster.accepted(attempt.end(RewriteRow.End.UNDONE));
        cluster.accepted(set("off"));
    }

    @Test
    void refusesUnknownValues() {
        cluster.refused(ErrorCode.INVALID, set("lz4"));
        cluster.accepted(set("off"));
        assertEquals(Map.of(), cluster.row(db).labels());
    }

    @Test
    void aChangeOfSeveralSettingsIsStaleAsAWhole() {
        Command all =
                new Command.ChangeSettings(
                        "db",
                        Map.of("compression", "zstd", "iops", "500", "deleteProtection", "true"));
        for (Map<String, String> other :
                List.of(
                        Map.of("mirrors", "2"),
                        Map.of("compression", "zstd"),
                        Map.of("deleteProtection", "true"))) {
            Event planned = cluster.plan(all);
            cluster.accepted(new Command.ChangeSettings("db", other));
            assertFalse(cluster.applies(planned));
            assertEquals(0, cluster.row(db).policy().limits().iops());
        }
        assertEquals(
                new Answer.CompressedVolumes(
                        3,
                        List.of(db),
                        List.of(new SettingsRow(db, Map.of("deleteProtection", "true")))),
                cluster.catalog.ask(new Query.ShowCompression(List.of(db))));
        cluster.refused(
                ErrorCode.WRONG_VERSION, new Command.ChangeSettings("db", Map.of("later", "1")));
    }

    @Test
    void aCreationWithSettingsCountsAgainstTheQuota() {
        long token = cluster.token("t", Role.VOLUMES, "d", new Quota(0, 1));
        cluster.refused(
                ErrorCode.OVER_QUOTA,
                ApiCluster.as(
                        token,
                        ApiCluster.newVolume("d2")
                                .withSettings(Map.of("deleteProtection", "true"))));
    }

    @Test
    void refusesAnEncryptedVolume() {
        WrappedKey key =
                new WrappedKey(new UUID(1, 2), MasterId.parse("k:0123456789abcdef"), "c2VhbGVk");
        Command create =
                createVolume("secret", 1 << 20, new VolumePolicy(3, 1).withKey(Optional.of(key)))
                        .withLabels(Map.of(VolumeCompression.LABEL, "zstd"));
        cluster.refused(ErrorCode.INVALID, "dm-crypt", create);
    }
}
