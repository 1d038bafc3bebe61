package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Payload;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/** Planted bugs in snapshots. */
final class SnapshotBugs {

    private SnapshotBugs() {}

    /** A resync copies the current blocks, but not the versions that snapshots need. */
    static final class NoVersions implements BugInjector {
        @Override
        public void deliver(CoordinatorEpoch to, FromMirror message) {
            to.received(
                    message.reply() instanceof MirrorReply.Image(long id, PageImage image)
                            ? with(message, new MirrorReply.Image(id, newest(image)))
                            : message);
        }

        private static PageImage newest(PageImage image) {
            int[] indexes = image.indexes();
            List<Integer> kept = new ArrayList<>();
            List<Payload> blocks = new ArrayList<>();
            int data = 0;
            for (int i = 0; i < indexes.length; i++) {
                boolean newest = i + 1 == indexes.length || indexes[i + 1] != indexes[i];
                boolean bytes = image.kinds()[i] == PageImage.DATA;
                if (newest) {
                    kept.add(i);
                }
                if (newest && bytes) {
                    blocks.add(image.data().slice(data, 1));
                }
                data += bytes ? 1 : 0;
            }
            byte[] kinds = new byte[kept.size()];
            for (int i = 0; i < kinds.length; i++) {
                kinds[i] = image.kinds()[kept.get(i)];
            }
            return new PageImage(
                    image.page(),
                    kept.stream().mapToInt(i -> indexes[i]).toArray(),
                    kept.stream().mapToLong(i -> image.seqs()[i]).toArray(),
                    kinds,
                    joined(blocks));
        }

        private static Payload joined(List<Payload> blocks) {
            byte[] bytes = new byte[blocks.stream().mapToInt(b -> b.bytes().length).sum()];
            int at = 0;
            for (Payload block : blocks) {
                System.arraycopy(block.bytes(), 0, bytes, at, block.bytes().length);
                at += block.bytes().length;
            }
            return Payload.of(bytes);
        }
    }

    /** A resync does not tell its target the snapshot points. */
    static final class NoCuts implements BugInjector {
        @Override
        public void send(CoordinatorEpoch from, Link link, ToMirror message) {
            link.send(
                    message.request() instanceof MirrorRequest.StartResync start
                            ? with(
                                    message,
                                    new MirrorRequest.StartResync(
                                            start.id(),
                                            start.start(),
                                            start.stale(),
                                            start.cuts().map(cuts -> List.of())))
                            : message);
        }
    }

    /** A server drops snapshots that are newer than the list that it received. */
    static final class OldList implements BugInjector {
        @Override
        public Answer told(Query query, Answer answer) {
            return answer instanceof Answer.MirrorsOn placed && placed.knownSnapshots().any()
                    ? new Answer.MirrorsOn(
                            placed.mirrors(),
                            placed.knownMirrors(),
                            Map.of(),
                            KnownIds.below(Long.MAX_VALUE),
                            placed.snapshotsEnded(),
                            placed.mirrorsGone(),
                            Map.of())
                    : answer;
        }
    }

    /** The flush after a snapshot point is answered without a sync. */
    static final class NotSynced implements BugInjector {
        @Override
        public void submit(MirrorShell from, StoreRequest request, Consumer<StoreAnswer> answer) {
            if (request instanceof StoreRequest.Sync && endsWithSnapshot(stored(from))) {
                from.process().after(0, () -> answer.accept(new StoreAnswer.Done()));
            } else {
                BugInjector.super.submit(from, request, answer);
            }
        }

        private static boolean endsWithSnapshot(ModelMirror mirror) {
            return mirror.cuts().stream().anyMatch(cut -> cut.at().equals(mirror.last()));
        }
    }

    /** A trim discards the block's old versions. */
    static final class TrimForgets implements BugInjector {
        @Override
        public void submit(MirrorShell from, StoreRequest request, Consumer<StoreAnswer> answer) {
            BugInjector.super.submit(
                    from,
                    request,
                    got -> {
                        if (request instanceof StoreRequest.Append(JournalRecord.Write write)
                                && write.change() instanceof Change.Zero zero) {
                            stored(from).forgetVersions(zero.range());
                        }
                        answer.accept(got);
                    });
        }
    }

    /** The first change after a snapshot is not listed as changed. */
    static final class SinceTheNext implements BugInjector {
        @Override
        public void submit(MirrorShell from, StoreRequest request, Consumer<StoreAnswer> answer) {
            BugInjector.super.submit(
                    from,
                    request instanceof StoreRequest.ListRuns(RunQuery query)
                                    && query.after().isPresent()
                            ? new StoreRequest.ListRuns(
                                    new RunQuery(
                                            query.range(),
                                            query.cut(),
                                            OptionalLong.of(query.after().getAsLong() + 1)))
                            : request,
                    answer);
        }
    }

    private static ModelMirror stored(MirrorShell of) {
        return of.process().server().device().mirror(of.id()).orElseThrow();
    }

    /** A coordinator sets its snapshot point before the others hold back changes. */
    static final class NotAllHold implements BugInjector {
        @Override
        public boolean reached(List<SnapshotRow> group, SnapshotGroup.Stage stage) {
            return stage == SnapshotGroup.Stage.HOLDING || SnapshotGroup.reached(group, stage);
        }
    }

    /** A coordinator sets its snapshot point although it has already released its changes. */
    static final class LateCut implements BugInjector {
        private final Set<SnapshotId> gone = new HashSet<>();

        @Override
        public void giveUp(Command.GiveUpSnapshot snapshot, RetriedCommand retriedCommand) {
            gone.add(snapshot.snapshot());
        }

        @Override
        public void advanced(CoordinatorEpoch to, Command.AdvanceSnapshot step) {
            if (step.stage() == SnapshotGroup.Stage.HOLDING && gone.contains(step.snapshot())) {
                to.coordinator()
                        .advanced(
                                new Command.AdvanceSnapshot(
                                        step.volume(),
                                        step.snapshot(),
                                        step.epoch(),
                                        SnapshotGroup.Stage.READY));
            }
        }
    }

    private static ToMirror with(ToMirror message, MirrorRequest request) {
        return new ToMirror(message.mirror(), message.epoch(), message.conn(), request);
    }

    private static FromMirror with(FromMirror message, MirrorReply reply) {
        return new FromMirror(message.mirror(), message.epoch(), message.conn(), reply);
    }

    /** Deletion for space is on, although the operator has not asked for it. */
    static final class DeletedForSpace implements BugInjector {
        @Override
        public Answer decides(Catalog catalog, Command command) {
            catalog.submit(
                    new Command.ConfigureDeletion(DeletionSettings.of(Optional.empty(), true)));
            return catalog.submit(command);
        }
    }
}
