package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeVersion;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** P6: the minimum of copies follows the number of mirrors, unless an operator has set it. */
class DefaultMinCopiesTest extends CatalogFixture {

    private static final VolumePolicy DEFAULT = VolumeSettings.DEFAULT_POLICY;
    private static final VolumePolicy SINGLE = DEFAULT.withMinCopies(1);

    private VolumeRow db;

    @BeforeEach
    void begin() {
        startServers(4);
        db = volumeAfter(createVolume("db", GIB, DEFAULT));
    }

    private int minCopiesAfter(String key, int value) {
        Command change = new Command.ChangeSettings("db", Map.of(key, String.valueOf(value)));
        return volumeAfter(change).policy().minCopies();
    }

    @Test
    void theDefaultFollowsTheNumberOfMirrors() {
        assertEquals(2, db.policy().minCopies());
        assertEquals(1, minCopiesAfter("mirrors", 2));
        assertEquals(1, minCopiesAfter("mirrors", 1));
        assertEquals(2, minCopiesAfter("mirrors", 4));
    }

    @Test
    void anOperatorsValueStaysUntilItIsReset() {
        assertEquals(1, minCopiesAfter("minCopies", 1));
        assertEquals(1, minCopiesAfter("mirrors", 4));
        assertNotEquals(VolumeVersion.of(db).tag(), VolumeVersion.of(row(db.id())).tag());
        assertEquals(2, minCopiesAfter("minCopies", 2));
        assertEquals(2, minCopiesAfter("mirrors", 2));
        assertEquals(1, minCopiesAfter("minCopies", 0));
    }

    @Test
    void oneCopyOfTwoMirrorsIsNoConsentToOneOfThree() {
        minCopiesAfter("mirrors", 2);
        minCopiesAfter("minCopies", 1);
        assertEquals(2, minCopiesAfter("mirrors", 3));
    }

    @Test
    void onlyASingleCopyNeedsAFinalizedUpgrade() {
        beforeFinalization();
        for (Command command :
                List.of(
                        createVolume("new", GIB, SINGLE),
                        createVolume("new", GIB, SINGLE)
                                .withSettings(Map.of("deleteProtection", "true")),
                        new Command.ConfigureVolume(db.id(), DEFAULT, SINGLE),
                        new Command.ChangeSettings("db", Map.of("minCopies", "1")))) {
            refused(ErrorCode.WRONG_VERSION, command);
        }
        accepted(createVolume("new", GIB, DEFAULT));
        accepted(acquireLease(db.id(), 1));
    }

    private VolumeRow withOneMirror() {
        VolumeRow volume = volumeAfter(createVolume("one", 2 * GIB, GIB, new VolumePolicy(1, 1)));
        forceLease(volume.id(), 1);
        return volume;
    }

    private static final Command RAISE = new Command.ChangeSettings("one", Map.of("mirrors", "3"));

    private int minCopiesAfterRepairs() {
        for (int pass = 0; pass < 4; pass++) {
            new Repairs().due(tables, LeaderView.NOTHING, 0).forEach(this::accepted);
        }
        return volume("one").policy().minCopies();
    }

    @Test
    void raisingTheMirrorsDefersTheDefaultUntilEveryExtentHasASecondCopy() {
        VolumeRow one = withOneMirror();
        accepted(RAISE);
        for (ExtentId extent : one.extents()) {
            assertEquals(1, minCopiesAfterRepairs());
            assertEquals(List.of(), problemsOf("writes-wait"));
            addMember(row(extent).mirrors().get(1));
            if (extent.equals(one.extents().getFirst())) {
                addMember(row(extent).mirrors().get(2));
            }
            forceLease(one.id(), 1);
        }

        assertEquals(2, minCopiesAfterRepairs());
        assertEquals(DEFAULT, volume("one").policy());
        assertTrue(volume("one").outgrown(), "the coordinator must hear of it");
    }

    @Test
    void onlyTheLeaderDecidesOnADeferral() {
        VolumeRow one = withOneMirror();
        accepted(new Command.ConfigureVolume(one.id(), one.policy(), DEFAULT));
        // A client of release 0.3.0 does not see the deferral.
        VolumePolicy deferred =
                volumeAfter(new Command.ConfigureVolume(one.id(), DEFAULT, DEFAULT.withMirrors(4)))
                        .policy();
        assertEquals(1, deferred.minCopies());

        assertEquals(2, volumeAfter(createVolume("copy", GIB, deferred)).policy().minCopies());
        assertEquals(2, restored(VolumeSettings.of(deferred).toSaved()).minCopies());
        assertEquals(
                2,
                volumeAfter(new Command.ConfigureVolume(db.id(), DEFAULT, deferred))
                        .policy()
                        .minCopies());
        assertEquals(
                2,
                volumeAfter(new Command.ChangeSettings("one", Map.of("minCopies", "2")))
                        .policy()
                        .minCopies());
    }

    @Test
    void beforeFinalizationTheMirrorsAreRaisedInTwoSteps() {
        withOneMirror();
        beforeFinalization();

        refused(ErrorCode.WRONG_VERSION, RAISE);
        minCopiesAfter("mirrors", 2);
        assertEquals(2, minCopiesAfter("mirrors", 3));
    }

    @Test
    void waitingWritesCanBeReleasedDuringAnUpgrade() {
        beforeFinalization();
        List.of(2, 3, 4).forEach(this::expire);

        refused(
                ErrorCode.WRONG_VERSION,
                "ashlar cluster finalize",
                new Command.ConfigureVolume(db.id(), DEFAULT, SINGLE));
        refused(ErrorCode.CONFLICT, "--force", new Command.FinalizeUpgrade(false));
        done(new Command.FinalizeUpgrade(true));

        assertEquals(1, minCopiesAfter("minCopies", 1));
    }

    private static VolumePolicy restored(Map<String, String> saved) {
        return VolumeSettings.parseSaved(saved).applyTo(DEFAULT);
    }

    @Test
    void savedSettingsTellAnOperatorsOneFromTheDefaultOfEarlierReleases() {
        assertEquals(DEFAULT, restored(Map.of("mirrors", "3", "minCopies", "1")));
        for (VolumePolicy policy : List.of(DEFAULT, SINGLE, DEFAULT.withMinCopies(2))) {
            Map<String, String> saved = VolumeSettings.of(policy).toSaved();
            assertEquals(policy, restored(saved));
            assertNotEquals("0", saved.get("minCopies"), "0.3.0 would refuse it");
        }
    }
}
