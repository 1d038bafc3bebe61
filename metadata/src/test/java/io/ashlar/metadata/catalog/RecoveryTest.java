package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.MirrorCheck;
import io.ashlar.metadata.model.MirrorContent;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.UnlistedMirror;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which mirrors are kept for an override, and which it accepts. The volume's only mirror has
 * moved from server 1 to server 2, and server 1 still has the old one.
 */
final class RecoveryTest extends CatalogFixture {

    private static final VolumeId VOLUME = new VolumeId(1);
    private static final ExtentId EXTENT = new ExtentId(1);
    private static final MirrorId OLD = new MirrorId(1);
    private static final MirrorId NEW = new MirrorId(2);
    private static final UnlistedMirror FOUND = new UnlistedMirror(OLD, VOLUME, EXTENT, device(1));

    @BeforeEach
    void moveTheMirror() {
        registerServers(1);
        accepted(Cluster.createVolume("v", Cluster.GIB, 1));
        accepted(Cluster.register(2, 1));
        accepted(acquireLease(VOLUME, 1));
        change(new Command.Activate(EXTENT, 1, 1, List.of(OLD), 1, false));
        accepted(
                new Command.PlanMirrors(
                        EXTENT, 0, List.of(OLD), List.of(OLD), Optional.of(device(2))));
        change(new Command.AddMember(EXTENT, 1, 2, NEW));
        change(new Command.RemoveMember(EXTENT, 1, 3, OLD));
        accepted(new Command.PlanMirrors(EXTENT, 1, List.of(NEW), List.of(), Optional.empty()));
        reports(1, Map.of());
        reports(2, Map.of());
    }

    @Test
    void anUnlistedMirrorIsNeededUntilAnInSyncMirrorIsKnownNotToBeRolledBack() {
        assertFalse(needed());
        heartbeat(2, Set.of(), Map.of());
        assertTrue(needed(), "the device has not been checked");
        refused(ErrorCode.CONFLICT, "reachable", new Command.RelistMirror(holder(1, 1), FOUND));

        accepted(Cluster.register(2, 2));
        assertTrue(needed(), "the new process has not reported");
        catalog.ask(new Query.Heartbeat(server(2), 2, Cluster.ABLE));
        assertFalse(needed(), "an earlier version reports no checks");
        accepted(new Command.ExpireServer(server(2), 2));
        assertTrue(needed());
    }

    @Test
    void aMirrorOfADeletedVolumeIsNotNeeded() {
        rollBack();
        accepted(new Command.DeleteVolume("v", true).permanently());

        assertFalse(needed());
        refused(ErrorCode.NOT_FOUND, "no extent", new Command.RelistMirror(holder(1, 1), FOUND));
    }

    @Test
    void onlyAFormerMirrorOnTheSendersDeviceIsRelisted() {
        rollBack();
        UnlistedMirror future = new UnlistedMirror(new MirrorId(99), VOLUME, EXTENT, device(1));

        refused(ErrorCode.INVALID, "not a former", new Command.RelistMirror(holder(1, 1), future));
        rejected(new Command.RelistMirror(holder(2, 1), FOUND));
    }

    /** The server would otherwise delete the parent that such a mirror reads from. */
    @Test
    void aServerLearnsOfItsCandidatesBeforeItsSessionHasReturned() {
        relist();
        expire(1);
        assertEquals(
                new Answer.Mirrors(List.of(OLD)),
                catalog.ask(new Query.ListOverrideCandidates(server(1))));
    }

    @Test
    void aRelistedMirrorIsPromotedInsteadOfTheMissingOne() {
        relist();
        repair();
        assertEquals(
                new Answer.Mirrors(List.of(OLD)),
                catalog.ask(new Query.ListOverrideCandidates(server(1))));
        reports(1, Map.of(OLD, MirrorContent.COMPLETE));
        reports(2, Map.of(NEW, MirrorContent.MISSING));

        refused(ErrorCode.CONFLICT, "promote mirror 1", override(NEW));
        refused(
                ErrorCode.CONFLICT,
                "promote mirror 1",
                override(NEW).accepting(Command.OverrideInSync.Loss.MISSING_BLOCKS));
        accepted(override(OLD));
        repair();

        assertEquals(List.of(OLD), row(EXTENT).mirrors());
        assertEquals(List.of(), row(EXTENT).retiring());
    }

    @Test
    void aRelistedMirrorIsRemovedWhenTheInSyncMirrorReturns() {
        expire(2);
        accepted(new Command.RelistMirror(holder(1, 1), FOUND));
        accepted(new Command.RelistMirror(holder(1, 1), FOUND));
        repair();
        assertEquals(List.of(NEW, OLD), row(EXTENT).mirrors());

        revive(2);
        repair();

        assertEquals(List.of(NEW), row(EXTENT).mirrors());
        assertFalse(needed());
    }

    @Test
    void aMirrorThatLacksBlocksIsPromotedOnlyIfZerosAreAccepted() {
        rollBack();
        for (MirrorContent content :
                List.of(MirrorContent.INHERITING, MirrorContent.PARTIAL, MirrorContent.MISSING)) {
            reports(2, Map.of(NEW, content));
            refused(ErrorCode.CONFLICT, "--accept-zeros", override(NEW));
        }

        accepted(override(NEW).accepting(Command.OverrideInSync.Loss.MISSING_BLOCKS));

        assertEquals(
                List.of(NEW), row(EXTENT).overrides().getLast().abandoned(), "it is recreated");
        assertTrue(needed(), "the override is pending");
    }

    @Test
    void anOverrideWaitsForTheReportOfTheMirrorsServer() {
        rollBack();
        refused(ErrorCode.UNAVAILABLE, "not yet reported", override(NEW));
        Command.RegisterServer again = Cluster.register(2, 2);
        Command.OfferedDevice disk =
                new Command.OfferedDevice(
                        device(2), "/disk/2", 100 * Cluster.GIB, new DeviceGeneration(1, 1));
        accepted(Cluster.offering(again, List.of(disk)));
        refused(ErrorCode.UNAVAILABLE, "not yet reported", override(NEW));

        catalog.ask(new Query.Heartbeat(server(2), 2, Cluster.ABLE));

        accepted(override(NEW)); // an earlier version never reports
    }

    private void rollBack() {
        InSyncMirror mirror =
                new InSyncMirror(NEW, VOLUME, row(EXTENT).setVersion(), row(EXTENT).flushed());
        accepted(new Command.ReportRollback(holder(2, 1), device(2), List.of(mirror)));
    }

    private void relist() {
        rollBack();
        assertTrue(needed());
        accepted(new Command.RelistMirror(holder(1, 1), FOUND));
    }

    private void repair() {
        new Repairs().due(tables, LeaderView.NOTHING, 0).forEach(this::accepted);
    }

    private boolean needed() {
        return catalog.ask(new Query.SelectNeededMirrors(List.of(FOUND)))
                .equals(new Answer.Mirrors(List.of(OLD)));
    }

    private void reports(int server, Map<MirrorId, MirrorContent> candidates) {
        heartbeat(server, Set.of(device(server)), candidates);
    }

    private void heartbeat(
            int server, Set<DeviceId> checked, Map<MirrorId, MirrorContent> candidates) {
        ServerLoad load = ServerLoad.NONE.withCheck(new MirrorCheck(checked, candidates));
        heartbeat(server, Cluster.ABLE.withLoad(load));
    }

    private Command.OverrideInSync override(MirrorId mirror) {
        return new Command.OverrideInSync(
                EXTENT,
                row(EXTENT).setVersion(),
                mirror,
                "ann",
                "image",
                5,
                Command.OverrideInSync.Loss.FLUSHED_WRITES);
    }
}
