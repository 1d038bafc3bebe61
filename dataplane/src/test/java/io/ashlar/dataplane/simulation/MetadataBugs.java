package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.List;

/** Planted bugs in the metadata group, and in how a coordinator interprets its answers. */
final class MetadataBugs {

    private MetadataBugs() {}

    /** A removal counts as done when it is proposed. */
    static final class AssumedRemoval implements BugInjector {
        @Override
        public void propose(
                CoordinatorEpoch from, Command.MemberChange change, RetriedCommand retriedCommand) {
            retriedCommand.begin();
            if (change instanceof Command.RemoveMember remove) {
                ExtentRow row = known(from, change);
                List<MirrorId> left = new ArrayList<>(row.inSync());
                left.remove(remove.mirror());
                Answer.MemberResult assumed =
                        new Answer.MemberResult(
                                true, change.epoch(), List.of(row.withInSync(left)));
                from.process().after(0, () -> from.changed(change, assumed));
            }
        }
    }

    /** The coordinator's last known row of an extent. */
    private static ExtentRow known(CoordinatorEpoch coordinatorEpoch, Command.MemberChange change) {
        return coordinatorEpoch.coordinator().status().stream()
                .map(status -> status.row())
                .filter(row -> row.id().equals(change.extent()))
                .findFirst()
                .orElseThrow();
    }

    /** An addition without an answer counts as refused after a while; it may yet arrive. */
    static final class NoAnswerIsNo implements BugInjector {
        @Override
        public void propose(
                CoordinatorEpoch from, Command.MemberChange change, RetriedCommand retriedCommand) {
            retriedCommand.begin();
            if (change instanceof Command.AddMember) {
                from.process()
                        .after(
                                Nanos.millis(30),
                                () -> {
                                    if (!retriedCommand.done()) {
                                        retriedCommand.abandon();
                                        from.changed(
                                                change,
                                                new Answer.MemberResult(
                                                        false,
                                                        change.epoch(),
                                                        List.of(known(from, change))));
                                    }
                                });
            }
        }
    }

    /** Proposals apply whatever lease and version they were made under. */
    static final class AnyProposal implements BugInjector {
        @Override
        public Command.ChangeMembers arrived(MetadataGroup at, Command.ChangeMembers members) {
            return new Command.ChangeMembers(
                    members.changes().stream().map(change -> renewed(at, change)).toList());
        }

        private static Command.MemberChange renewed(MetadataGroup at, Command.MemberChange change) {
            ExtentRow row = at.tables().extents().get(change.extent()).orElseThrow();
            long epoch = at.tables().volumes().get(row.volume()).orElseThrow().lease().epoch();
            if (change.epoch() == epoch) {
                return change;
            }
            long version = row.setVersion();
            return switch (change) {
                case Command.Activate a ->
                        new Command.Activate(
                                a.extent(), epoch, version, a.keep(), a.firstSeq(), a.lossy());
                case Command.RemoveMember r ->
                        new Command.RemoveMember(r.extent(), epoch, version, r.mirror());
                case Command.AddMember m ->
                        new Command.AddMember(m.extent(), epoch, version, m.mirror());
                case Command.RecordLossTold t ->
                        new Command.RecordLossTold(
                                t.extent(), epoch, version, t.losses(), t.publication());
            };
        }
    }

    /** A bug that falsifies the extent rows in the metadata group's answers. */
    abstract static class OtherRows implements BugInjector {

        abstract ExtentRow other(ExtentRow row);

        @Override
        public Answer answer(Command command, Answer answer) {
            return switch (answer) {
                case Answer.LeaseGranted granted ->
                        new Answer.LeaseGranted(granted.epoch(), granted(granted.view()));
                case Answer.MembersChanged changed ->
                        new Answer.MembersChanged(
                                changed.results().stream()
                                        .map(r ->
                                                new Answer.MemberResult(
                                                        r.applied(),
                                                        r.leaseEpoch(),
                                                        r.row().stream().map(this::other).toList()))
                                        .toList());
                default -> answer;
            };
        }

        VolumeView granted(VolumeView v) {
            return new VolumeView(
                    v.volume(),
                    v.extents().stream().map(this::other).toList(),
                    v.locations(),
                    v.servers(),
                    v.snapshots(),
                    List.of(),
                    false);
        }
    }

    static final class NoHistory extends OtherRows {
        @Override
        ExtentRow other(ExtentRow row) {
            List<EpochStart> history = row.history();
            int from = Math.max(0, history.size() - 1);
            return row.withHistory(history.subList(from, history.size()), row.lossyActivations());
        }
    }

    /** Only the epoch that began with a loss knows of it. */
    static final class NoLoss extends OtherRows {

        private long lossyBefore;

        @Override
        VolumeView granted(VolumeView v) {
            lossyBefore = v.extents().stream().mapToLong(ExtentRow::lossyActivations).sum();
            return super.granted(v);
        }

        @Override
        ExtentRow other(ExtentRow row) {
            return row.lossyActivations() > lossyBefore ? row : row.withHistory(row.history(), 0);
        }
    }

    /** The same volume under another policy. */
    static VolumeView with(VolumeView v, VolumePolicy policy) {
        VolumeRow row = v.volume();
        VolumeRow other =
                new VolumeRow(
                        row.id(),
                        row.name(),
                        row.sizeBytes(),
                        row.extentBytes(),
                        row.extents(),
                        policy,
                        row.lease());
        return new VolumeView(
                other, v.extents(), v.locations(), v.servers(), v.snapshots(), List.of(), false);
    }

    static final class NoMinimum extends OtherRows {
        @Override
        VolumeView granted(VolumeView v) {
            VolumePolicy policy = v.volume().policy();
            return with(v, new VolumePolicy(policy.mirrors(), 1).withMinCopies(policy.minCopies()));
        }

        @Override
        ExtentRow other(ExtentRow row) {
            return row;
        }
    }

    static final class SingleCopyByDefault extends OtherRows {
        @Override
        VolumeView granted(VolumeView v) {
            VolumePolicy policy = v.volume().policy();
            return with(v, policy.withMinCopies(Math.max(1, policy.givenMinCopies())));
        }

        @Override
        ExtentRow other(ExtentRow row) {
            return row;
        }
    }

    static final class NoMinimumOfCopies extends OtherRows {
        @Override
        VolumeView granted(VolumeView v) {
            return with(v, v.volume().policy().withMinCopies(1));
        }

        @Override
        ExtentRow other(ExtentRow row) {
            return row;
        }
    }

    static final class NoMinimumInSync extends OtherRows {
        @Override
        VolumeView granted(VolumeView v) {
            return with(
                    v,
                    VolumeSettings.NONE
                            .with(VolumeSetting.MIN_IN_SYNC, 1)
                            .applyTo(v.volume().policy()));
        }

        @Override
        ExtentRow other(ExtentRow row) {
            return row;
        }
    }

    static final class SameNonce implements BugInjector {
        @Override
        public long nonce(Server server, long drawn) {
            return 7_000L + server.number();
        }
    }
}
