package io.ashlar.ops.csi.controller;

import io.ashlar.common.id.VolumeId;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Status;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.csi.message.ControllerCalls.Known;
import io.ashlar.ops.csi.message.ControllerCalls.ListVolumes;
import io.ashlar.ops.csi.message.ControllerCalls.OneVolume;
import io.ashlar.ops.csi.message.ControllerCalls.Volumes;
import io.ashlar.ops.csi.message.Volume;
import io.ashlar.ops.csi.service.ClusterCalls;
import io.ashlar.ops.csi.service.Methods;
import io.ashlar.ops.csi.service.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The Controller calls that list volumes and report their condition. */
public final class Listing {

    /** Prefix of a page token, which continues with the name of the last volume returned. */
    private static final String AFTER = "after:";

    private final ClusterCalls cluster;

    public Listing(ClusterCalls cluster) {
        this.cluster = cluster;
    }

    public void addTo(Methods methods) {
        methods.add("Controller/ListVolumes", ListVolumes.class, this::list);
        methods.add("Controller/ControllerGetVolume", OneVolume.class, this::get);
    }

    private Volumes list(ListVolumes request) {
        if (request.most() < 0) {
            throw Requests.invalid("'max_entries' must not be negative");
        }
        Answer.Volumes page =
                cluster.volumes()
                        .all(
                                true,
                                VolumeSelection.ALL.after(place(request.from()), request.most()));
        Map<VolumeId, VolumeCondition> conditions = cluster.conditions(page);
        List<Known> known = new ArrayList<>();
        for (int i = 0; i < page.volumes().size(); i++) {
            known.add(known(page.volumes().get(i), page.healthOf(i), conditions));
        }
        return new Volumes(known, page.next().isEmpty() ? "" : AFTER + page.next());
    }

    private static String place(String token) {
        if (!token.isEmpty() && !token.startsWith(AFTER)) {
            throw new CallFailure(Status.ABORTED, "invalid 'starting_token'; restart the listing");
        }
        return token.isEmpty() ? "" : token.substring(AFTER.length());
    }

    private Known get(OneVolume which) {
        String name = Requests.required(which.volume(), "volume_id");
        Answer.Volumes found = cluster.volumes().all(true, VolumeSelection.named(name));
        if (found.volumes().isEmpty() || !found.volumes().getFirst().name().equals(name)) {
            throw new CallFailure(Status.NOT_FOUND, "no volume '" + name + "'");
        }
        return known(found.volumes().getFirst(), found.healthOf(0), cluster.conditions(found));
    }

    private static Known known(
            VolumeRow volume,
            Optional<VolumeHealth> health,
            Map<VolumeId, VolumeCondition> conditions) {
        return new Known(
                Optional.of(
                        new Volume(
                                volume.sizeBytes(),
                                volume.name(),
                                Map.of(),
                                Optional.empty(),
                                List.of())),
                Optional.of(
                        new Volume.Status(
                                Optional.of(
                                        Optional.ofNullable(conditions.get(volume.id()))
                                                .map(known -> condition(volume.policy(), known))
                                                .orElseGet(() ->
                                                        condition(volume.policy(), health))))));
    }

    /** Describes the most severe fault that the number of mirrors does not show. */
    static Volume.Condition condition(VolumePolicy policy, VolumeCondition condition) {
        Volume.Condition mirrors = condition(policy, Optional.of(condition.counts()));
        return condition.faults().stream()
                .filter(fault -> fault.kind() != VolumeFault.Kind.REPLICA)
                .filter(fault ->
                        fault.kind().reads() != Verdict.YES || fault.kind().writes() == Verdict.NO)
                .findFirst()
                .filter(fault ->
                        fault.kind() != VolumeFault.Kind.NO_MIRROR
                                && fault.kind() != VolumeFault.Kind.TOO_FEW_COPIES)
                .map(fault ->
                        switch (fault.kind().reads().and(fault.kind().writes())) {
                            case NO ->
                                    new Volume.Condition(
                                            true, fault.cause() + "; I/O fails or is blocked");
                            case UNKNOWN, YES ->
                                    new Volume.Condition(
                                            mirrors.abnormal()
                                                    || fault.kind()
                                                            == VolumeFault.Kind.PARENT_DAMAGED,
                                            "the state is unknown: " + fault.cause());
                        })
                .orElse(mirrors);
    }

    /**
     * Describes a volume's health, which a metadata group of an earlier version does not report.
     */
    static Volume.Condition condition(VolumePolicy policy, Optional<VolumeHealth> health) {
        if (health.isEmpty()) {
            return new Volume.Condition(false, "the metadata group does not report health");
        }
        int reachable = health.get().reachable();
        if (reachable >= policy.mirrors()) {
            return new Volume.Condition(false, "all mirrors are in sync");
        }
        if (reachable == 0) {
            return new Volume.Condition(true, "no in-sync mirror is reachable; I/O is blocked");
        }
        return new Volume.Condition(
                true,
                "%d of %d mirrors are in sync and reachable%s"
                        .formatted(
                                reachable,
                                policy.mirrors(),
                                reachable < policy.minCopies()
                                        ? "; writes are blocked until there are "
                                                + policy.minCopies()
                                        : ""));
    }
}
