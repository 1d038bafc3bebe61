package io.ashlar.metadata.catalog;

import static io.ashlar.common.error.ErrorCode.CONFLICT;
import static io.ashlar.common.error.ErrorCode.DENIED;
import static io.ashlar.common.error.ErrorCode.INVALID;
import static io.ashlar.common.error.ErrorCode.NOT_FOUND;
import static io.ashlar.metadata.catalog.ApiCluster.job;
import static io.ashlar.metadata.catalog.ApiCluster.keyed;
import static io.ashlar.metadata.catalog.ApiCluster.newVolume;
import static io.ashlar.metadata.catalog.ApiCluster.schedule;
import static io.ashlar.metadata.catalog.Cluster.planSnapshot;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Receipts;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.RequestResult;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.table.Schema;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A request that is repeated with its idempotency key has one effect. */
class ReceiptsTest {

    private static final Command NOTHING = new Command.UnpublishVolume("a-db", "", 0);

    private final ApiCluster cluster = new ApiCluster();
    private final long token = cluster.token("tenant", Role.VOLUMES, "a-", Quota.NONE);
    private final VolumeId db = cluster.make("a-db");

    private boolean isKept(long key) {
        return cluster.tables
                .table(Schema.RECEIPTS)
                .get(new TokenKey(token, new UUID(9, key)))
                .isPresent();
    }

    @Test
    void aRepetitionIsAnsweredLikeTheOriginalAndRecordsNothing() {
        long key = 0;
        for (Command command :
                List.of(
                        newVolume("a-new"),
                        planSnapshot("a-db", "s"),
                        schedule("a-db"),
                        job("a-db"),
                        new Command.RenameVolume("a-new", "a-newer", false),
                        new Command.RecordRequest("a-db", "text"),
                        new Command.DeleteSnapshot("a-db", "s"))) {
            Answer first = cluster.accepted(keyed(token, ++key, command));
            NewsRange events = cluster.tables.newsRange();
            assertEquals(first, cluster.accepted(keyed(token, key, command)));
            assertEquals(events, cluster.tables.newsRange());
        }
    }

    @Test
    void aRepeatedDeletionSparesANewerVolumeOfThatName() {
        Command delete = keyed(token, 1, new Command.DeleteVolume("a-db", false));
        cluster.accepted(delete);
        VolumeId newer = cluster.make("a-db");
        assertEquals(new Answer.Done(), cluster.accepted(delete));
        assertFalse(cluster.row(newer).deleted());
    }

    @Test
    void aRequestThatChangedNothingChangesNothingLater() {
        NewsRange events = cluster.tables.newsRange();
        cluster.accepted(keyed(token, 1, NOTHING));
        assertEquals(events, cluster.tables.newsRange());
        cluster.accepted(new Command.PublishVolume("a-db", "node", false, false));
        cluster.accepted(keyed(token, 1, NOTHING));
        assertEquals(1, cluster.row(db).publications().rows().size());
    }

    @Test
    void ofTwoCopiesInFlightOneApplies() {
        Event first = cluster.plan(keyed(token, 1, newVolume("a-1")));
        Event second = cluster.plan(keyed(token, 1, newVolume("a-2")));
        assertTrue(cluster.applies(first));
        assertFalse(cluster.applies(second));
    }

    @Test
    void aRefusalLeavesNoReceipt() {
        cluster.refused(NOT_FOUND, keyed(token, 1, new Command.DeleteVolume("a-later", false)));
        assertFalse(isKept(1));
    }

    @Test
    void theAnswerFollowsTheVolumeUntilItLeavesThePrefixOrIsDeleted() {
        Command create = keyed(token, 1, newVolume("a-1"));
        cluster.accepted(create);
        cluster.accepted(new Command.RenameVolume("a-1", "a-2", false));
        assertEquals("a-2", cluster.volumeAfter(create).name());
        cluster.accepted(new Command.RenameVolume("a-2", "b-2", false));
        cluster.refused(DENIED, create);
        cluster.accepted(new Command.DeleteVolume("b-2", false));
        cluster.refused(CONFLICT, create);
    }

    @Test
    void aKeyBelongsToOneRequestOfOneToken() {
        cluster.accepted(keyed(token, 1, newVolume("a-1")));
        Command other =
                new Command.OnBehalf(
                        token,
                        Optional.of(new RequestKey(new UUID(9, 1), 2)),
                        Optional.empty(),
                        newVolume("a-2"));
        cluster.refused(INVALID, "used for a different request", other);
        long second = cluster.token("second", Role.VOLUMES, "a-", Quota.NONE);
        assertEquals("a-2", cluster.volumeAfter(keyed(second, 1, newVolume("a-2"))).name());
    }

    @Test
    void receiptsAreKeptForADay() {
        cluster.accepted(keyed(token, 1, NOTHING));
        cluster.now += Duration.ofHours(24).toMillis() - 1;
        cluster.accepted(keyed(token, 2, NOTHING));
        assertTrue(isKept(1));
        cluster.now++;
        cluster.accepted(keyed(token, 3, NOTHING));
        assertEquals(List.of(false, true), List.of(isKept(1), isKept(2)));
    }

    private void addReceipts(long owner, int count) {
        for (int key = 0; key < count; key++) {
            Applier.apply(
                    cluster.tables,
                    new Event.Delegated(
                            owner,
                            Optional.of(new RequestKey(new UUID(9, key), 1)),
                            Optional.empty(),
                            cluster.now,
                            List.of(),
                            "",
                            "",
                            new Event.RequestRecorded(RequestResult.DONE)));
        }
    }

    @Test
    void theOldestReceiptIsEvictedAtTheLimit() {
        addReceipts(token, Receipts.MAX_PER_TOKEN + 1);
        assertEquals(List.of(false, true), List.of(isKept(0), isKept(1)));
    }

    @Test
    void theReceiptsOfARevokedTokenAreRemovedInSteps() {
        addReceipts(token, 3000);
        cluster.accepted(new Command.RevokeToken("tenant"));
        assertTrue(isKept(2999));
        addReceipts(cluster.token("other", Role.VOLUMES, "", Quota.NONE), 1024);
        assertEquals(1024, cluster.tables.table(Schema.RECEIPTS).rows().size());
        assertEquals(1024, cluster.tables.table(Schema.RECEIPT_ORDER).rows().size());
        assertEquals(1, cluster.tables.table(Schema.RECEIPT_RANGES).rows().size());
    }
}
