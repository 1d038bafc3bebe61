package io.ashlar.dataplane.server.recovery;

import static io.ashlar.dataplane.TestValues.CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.dataplane.server.control.Notices;
import io.ashlar.dataplane.shard.Devices;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.store.log.LogOptions;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.dataplane.store.log.Samples;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the rollback check is repeated only for a reason, because it loads the metadata
 * leader.
 */
final class MirrorRollbackCheckTest {

    private final Notices notices = new Notices();
    private final List<Query> queries = new ArrayList<>();
    @AutoClose private LogStore device;

    @BeforeEach
    void open(@TempDir Path directory) {
        Samples.format(directory, "32MiB");
        device = LogStore.open(directory, CLUSTER, LogOptions.DEFAULT);
    }

    private MirrorRollbackCheck check(Answer answer) {
        MetadataClient client =
                ScriptedClient.NONE
                        .answer(Query.class, _ -> answer)
                        .before(Query.class, queries::add);
        return new MirrorRollbackCheck(
                new RollbackReports(client, new Holder(new ServerId("s"), 1)),
                new Placements(List.of()),
                new Devices(List.of(device)),
                _ -> Path.of("d"),
                notices);
    }

    private void serversChanged(long number) {
        notices.heard(Optional.of(new Notice(false, number, 0)));
    }

    @Test
    void aStartWalksEachDeviceOnceAndAgainWhenTheServersChange() {
        MirrorRollbackCheck check = check(new Answer.InSyncMirrors(List.of(), 0));
        check.run();
        serversChanged(1);
        check.run();

        assertEquals(List.of(new Query.ListInSyncMirrors(device.device(), 0)), queries);
        assertFalse(check.due());
        serversChanged(2);
        assertTrue(check.due());
    }

    @Test
    void aHeartbeatWithoutANoticeMakesNoDeviceCountAsChecked() {
        MirrorRollbackCheck check = check(new Answer.InSyncMirrors(List.of(), 0));
        List<DeviceId> devices = List.of(device.device());

        notices.heard(Optional.empty()); // as after an election
        check.run();
        assertFalse(check.covers(devices));

        serversChanged(1);
        check.run();
        assertTrue(check.covers(devices));
    }

    @Test
    void aWalkThatFailsStaysDue() {
        MirrorRollbackCheck check = check(new Answer.Rejected(ErrorCode.UNAVAILABLE, "no leader"));
        serversChanged(1);

        assertThrows(StorageException.class, check::run);
        assertTrue(check.due());
    }
}
