package io.ashlar.ops.kubernetes.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import csi.v1.Csi;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.kubernetes.service.Responses;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ListingTest {

    private static Csi.VolumeCondition with(int reachable) {
        return Listing.condition(
                new VolumePolicy(3, 1).withMinCopies(2), new VolumeHealth(3, reachable));
    }

    @Test
    void theConditionSaysWhatIsBlocked() {
        assertFalse(with(3).getAbnormal());
        assertEquals(
                Responses.condition(true, "2 of 3 mirrors are in sync and reachable"), with(2));
        assertEquals(
                Responses.condition(
                        true,
                        "1 of 3 mirrors are in sync and reachable; writes are blocked until there are 2"),
                with(1));
        assertEquals(
                Responses.condition(true, "no in-sync mirror is reachable; I/O is blocked"),
                with(0));
    }

    private static Csi.VolumeCondition with(VolumeFault.Kind kind, String subject) {
        VolumeFault fault = VolumeFault.of(kind, List.of(new ServerId("s1")), subject);
        return Listing.condition(
                new VolumePolicy(3, 1),
                new VolumeCondition(
                        new VolumeId(1),
                        3,
                        3,
                        3,
                        List.of(fault),
                        Optional.empty(),
                        Optional.empty()));
    }

    @Test
    void theConditionNamesACauseThatTheMirrorsDoNotShow() {
        assertEquals(
                Responses.condition(
                        true,
                        "a device with one of its mirrors is full on s1; I/O fails or is blocked"),
                with(VolumeFault.Kind.DEVICE_FULL, ""));
        assertEquals(
                Responses.condition(
                        true,
                        "no reachable server has its master key 'k'; I/O fails or is blocked"),
                with(VolumeFault.Kind.NO_KEY, "k"));
        assertEquals(
                Responses.condition(
                        false,
                        "the state is unknown: the metadata leader has no complete report from s1"),
                with(VolumeFault.Kind.UNREPORTED, ""));
    }
}
