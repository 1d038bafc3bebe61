package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.ResyncSize;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Answers the requests of a {@link CoordinatorFixture} for mirrors that hold only block 0. Its
 * versions are written as their seqs: {@code "2! 5 9"} has a damaged version 2, and {@code "8? 9"}
 * has unknown versions up to seq 8.
 */
final class ScriptedBlock {

    static final Cut SNAPSHOT = new Cut(new SnapshotId(4), new Position(1, 3));

    private final CoordinatorFixture fixture;
    private final Map<MirrorId, String> versions = new TreeMap<>();
    private final Map<MirrorId, String> flushed = new HashMap<>();
    private final Set<MirrorId> withoutSnapshot = new HashSet<>();
    private final Set<MirrorId> hanging = new HashSet<>();
    private final BlockSet changed = TestValues.blocks(new BlockRange(0, 1));
    private Cut snapshot = SNAPSHOT;

    ScriptedBlock(CoordinatorFixture fixture) {
        this.fixture = fixture;
    }

    void put(MirrorId mirror, String seqs) {
        versions.put(mirror, seqs);
    }

    String on(MirrorId mirror) {
        return Objects.requireNonNull(versions.get(mirror));
    }

    String flushedOn(MirrorId mirror) {
        return flushed.getOrDefault(mirror, "");
    }

    /** The mirrors also list a hole in so many other pages that a resync needs a permit to copy. */
    void listManyPages() {
        for (long page = 1; page <= ResyncSize.NEGLIGIBLE_PAGES; page++) {
            changed.add(new BlockRange(page * Blocks.PER_PAGE, 1));
        }
    }

    /** The mirrors list no block as changed. */
    void listNothing() {
        changed.clear();
    }

    /** All mirrors drop their snapshot and list another, which restarts a resync. */
    void replaceSnapshot() {
        snapshot = new Cut(new SnapshotId(snapshot.snapshot().value() + 1), snapshot.at());
    }

    void dropSnapshot(MirrorId mirror) {
        withoutSnapshot.add(mirror);
    }

    /** While a mirror hangs, its requests stay in the fixture. */
    void hang(MirrorId mirror, boolean yes) {
        boolean _ = yes ? hanging.add(mirror) : hanging.remove(mirror);
    }

    /** A mirror's scrub reports the block. */
    void scrub(MirrorId mirror) {
        fixture.reply(mirror, corrupt(MirrorReply.Corrupt.UNASKED));
    }

    /** Lets time pass, and answers all requests. */
    void serve(long millis) {
        for (long passed = 0; passed < millis; passed += 25) {
            for (MirrorId mirror : List.copyOf(versions.keySet())) {
                if (!hanging.contains(mirror)) {
                    fixture.taken(mirror).forEach(request -> answer(mirror, request));
                }
            }
            fixture.pass(25);
        }
    }

    private void answer(MirrorId mirror, MirrorRequest request) {
        switch (request) {
            case MirrorRequest.ListChanged list ->
                    fixture.reply(mirror, new MirrorReply.Changed(list.id(), changed));
            case MirrorRequest.ListZeros _ -> fixture.listNoZeros(mirror, List.of(request));
            case MirrorRequest.ListCuts list -> {
                List<Cut> cuts = withoutSnapshot.contains(mirror) ? List.of() : List.of(snapshot);
                fixture.reply(mirror, new MirrorReply.Cuts(list.id(), cuts, 0));
            }
            case MirrorRequest.ReadImage read when read.page() > 0 ->
                    fixture.reply(mirror, new MirrorReply.Image(read.id(), hole(read.page())));
            case MirrorRequest.ReadImage read ->
                    fixture.reply(
                            mirror,
                            on(mirror).endsWith("!")
                                    ? corrupt(read.id())
                                    : new MirrorReply.Image(read.id(), image(on(mirror))));
            case MirrorRequest.CopyPage copy -> {
                if (copy.image().page() == 0) {
                    put(mirror, text(copy.image()));
                }
                fixture.reply(mirror, new MirrorReply.Copied(copy.id()));
            }
            case MirrorRequest.Repair _ -> put(mirror, on(mirror).replaceAll("!$", ""));
            case MirrorRequest.Flush flush -> {
                flushed.put(mirror, on(mirror));
                fixture.reply(mirror, new MirrorReply.Flushed(flush.id()));
            }
            case MirrorRequest.StartResync start ->
                    fixture.reply(mirror, new MirrorReply.Copied(start.id()));
            case MirrorRequest.JoinReady join ->
                    fixture.reply(mirror, new MirrorReply.Ready(join.id()));
            case MirrorRequest.Write write -> {
                long seq = write.record().position().seq();
                put(mirror, on(mirror) + " " + seq);
                fixture.reply(mirror, new MirrorReply.Written(seq, 1L << 40));
            }
            default -> {}
        }
    }

    private static MirrorReply corrupt(long id) {
        return new MirrorReply.Corrupt(id, new long[] {0}, new long[] {9});
    }

    private static PageImage hole(int page) {
        return new PageImage(page, new int[1], new long[1], new byte[1], Payload.zeros(0));
    }

    private static PageImage image(String seqs) {
        List<BlockHistory.Version> all =
                Arrays.stream(seqs.split(" ", -1)).map(ScriptedBlock::version).toList();
        return BlockHistory.image(0, List.of(new BlockHistory(0, all)));
    }

    private static BlockHistory.Version version(String word) {
        int seq = Integer.parseInt(word.replaceAll("\\D", ""));
        if (word.endsWith("!") || word.endsWith("?")) {
            byte kind = word.endsWith("!") ? PageImage.LOST : PageImage.UNSURE;
            return new BlockHistory.Version(seq, kind, Payload.zeros(0));
        }
        byte[] bytes = new byte[Blocks.SIZE];
        bytes[0] = (byte) seq;
        return new BlockHistory.Version(seq, PageImage.DATA, Payload.of(bytes));
    }

    /** Names a readable version by its content, so that mixed-up data shows. */
    private static String text(PageImage image) {
        return BlockHistory.of(image).getFirst().versions().stream()
                .map(version ->
                        version.lost()
                                ? version.seq() + (version.kind() == PageImage.LOST ? "!" : "?")
                                : String.valueOf(version.data().bytes()[0]))
                .collect(Collectors.joining(" "));
    }
}
