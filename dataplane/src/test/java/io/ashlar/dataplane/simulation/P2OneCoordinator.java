package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.coordinator.VolumeCoordinator.ExtentStatus;
import io.ashlar.dataplane.store.Standing;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks P2: at most one coordinator of an extent is active with valid read leases from all its
 * required mirrors. While its epoch is current, its required mirrors include the in-sync set. A
 * mirror's accepted epoch never decreases.
 */
final class P2OneCoordinator implements Checker {

    private static final String NAME = "P2 one coordinator";

    private final World world;

    P2OneCoordinator(World world) {
        this.world = world;
    }

    @Override
    public void persisted(ModelMirror mirror, Standing next) {
        if (next.accepted() < mirror.standing().accepted()) {
            throw new Violation(
                    NAME,
                    "mirror "
                            + mirror.id()
                            + " goes back from epoch "
                            + mirror.standing().accepted()
                            + " to "
                            + next.accepted());
        }
    }

    @Override
    public void served(CoordinatorEpoch coordinatorEpoch) {
        check(coordinatorEpoch.volume());
    }

    @Override
    public void sampled() {
        world.volumes().forEach(this::check);
    }

    private void check(Volume volume) {
        List<CoordinatorEpoch> coordinatorEpochs = world.coordinatorEpochs(volume);
        if (coordinatorEpochs.size() < 2) {
            coordinatorEpochs.forEach(coordinatorEpoch ->
                    checkRequired(coordinatorEpoch, coordinatorEpoch.coordinator().status()));
            return;
        }
        List<CoordinatorEpoch> entitled = new ArrayList<>();
        for (int extent = 0; extent < volume.extents().size(); extent++) {
            entitled.clear();
            for (CoordinatorEpoch coordinatorEpoch : coordinatorEpochs) {
                ExtentStatus status = coordinatorEpoch.coordinator().status().get(extent);
                if (status.active() && status.promised()) {
                    entitled.add(coordinatorEpoch);
                }
            }
            if (entitled.size() > 1) {
                throw new Violation(
                        NAME,
                        "extent "
                                + extent
                                + " of "
                                + volume
                                + " may be served by each of "
                                + entitled);
            }
        }
        coordinatorEpochs.forEach(coordinatorEpoch ->
                checkRequired(coordinatorEpoch, coordinatorEpoch.coordinator().status()));
    }

    private void checkRequired(CoordinatorEpoch coordinatorEpoch, List<ExtentStatus> extents) {
        if (!world.current(coordinatorEpoch)) {
            return;
        }
        for (ExtentStatus extent : extents) {
            if (extent.active()
                    && !extent.required().containsAll(world.row(extent.row().id()).inSync())) {
                throw new Violation(
                        NAME,
                        coordinatorEpoch
                                + " requires "
                                + extent.required()
                                + " only, but in sync are "
                                + world.row(extent.row().id()).inSync());
            }
        }
    }
}
