package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Planted bugs in moving and replacing mirrors. */
final class PlacementBugs {

    private PlacementBugs() {}

    /** The coordinator considers one remaining mirror enough. */
    static final class TooEarly extends MetadataBugs.OtherRows {
        @Override
        VolumeView granted(VolumeView v) {
            return MetadataBugs.with(v, new VolumePolicy(1, 1));
        }

        @Override
        ExtentRow other(ExtentRow row) {
            return row;
        }
    }

    /** A new, empty mirror appears to be at another mirror's position. */
    static final class NotNew implements BugInjector {

        private final Map<CoordinatorEpoch, Position> heard = new HashMap<>();

        @Override
        public void deliver(CoordinatorEpoch to, FromMirror message) {
            if (!(message.reply() instanceof MirrorReply.Fenced fenced)) {
                to.received(message);
                return;
            }
            Position best = heard.merge(to, fenced.last(), (a, b) -> a.compareTo(b) < 0 ? b : a);
            boolean isNew = fenced.last().equals(Position.START) && to.serves();
            MirrorReply forged =
                    new MirrorReply.Fenced(
                            isNew ? best : fenced.last(),
                            fenced.suspect(),
                            fenced.stale(),
                            fenced.floor(),
                            fenced.roomBytes());
            to.received(new FromMirror(message.mirror(), message.epoch(), message.conn(), forged));
        }
    }

    /** Servers are told that retiring mirrors have already been removed. */
    static final class DropsMember implements BugInjector {

        private final Map<MirrorId, Boolean> retiring = new HashMap<>();

        @Override
        public Answer told(Query query, Answer answer) {
            if (answer instanceof Answer.Volume shown) {
                for (ExtentRow row : shown.view().extents()) {
                    row.mirrors().forEach(m -> retiring.put(m, row.retiring().contains(m)));
                }
            }
            return answer instanceof Answer.MirrorsOn on
                    ? new Answer.MirrorsOn(
                            on.mirrors().stream()
                                    .filter(m -> !retiring.getOrDefault(m, false))
                                    .toList(),
                            on.knownMirrors(),
                            Map.of(),
                            KnownIds.NONE,
                            0,
                            0,
                            Map.of())
                    : answer;
        }
    }

    /** A mirror that is missing from a list is dropped, even if it is newer than the list. */
    static final class OldList implements BugInjector {

        private final Map<Query, List<MirrorId>> before = new HashMap<>();

        @Override
        public Answer told(Query query, Answer answer) {
            if (!(answer instanceof Answer.MirrorsOn on)) {
                return answer;
            }
            List<MirrorId> old = before.getOrDefault(query, on.mirrors());
            before.put(query, on.mirrors());
            return new Answer.MirrorsOn(
                    old, KnownIds.below(Long.MAX_VALUE), Map.of(), KnownIds.NONE, 0, 0, Map.of());
        }
    }

    /** A move only adds a mirror and retires another, and is not stored in the extent's row. */
    static final class MoveNotStored implements BugInjector {
        @Override
        public Command startsMove(Command.MoveMirrors move, ExtentRow row) {
            return move.reason() == MirrorMove.Reason.OPERATOR
                    ? move
                    : new Command.PlanMirrors(
                            row.id(),
                            row.planVersion(),
                            row.mirrors(),
                            move.mirrors(),
                            Optional.of(move.targets().getFirst()));
        }
    }

    /** The free space of a move's target is checked only when the move starts. */
    static final class TargetNotWatched implements BugInjector {
        @Override
        public Map<ServerId, ServerReport> repairsSee(Map<ServerId, ServerReport> reports) {
            return Map.of();
        }
    }
}
