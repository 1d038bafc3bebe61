package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.ResyncSize;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A coordinator of one extent with two scripted mirrors. The fixture answers the takeover and the
 * heartbeats itself; the test supplies all other replies.
 */
final class CoordinatorFixture implements CoordinatorPort {

    static final MirrorId A = new MirrorId(1);
    static final MirrorId B = new MirrorId(2);

    /** A third mirror, which only {@link #place} adds. */
    static final MirrorId C = new MirrorId(3);

    private static final long EPOCH = 5;
    private static final long PAGES = 2L * ResyncSize.NEGLIGIBLE_PAGES;

    private final Map<MirrorId, Long> rooms = new HashMap<>();
    private final Map<MirrorId, Long> lasts = new HashMap<>();
    private final List<Command.MemberChange> proposals = new ArrayList<>();
    private final List<Command> told = new ArrayList<>();

    /** The mirrors that do not answer, with their withheld replies. */
    private final Map<MirrorId, ArrayDeque<Runnable>> gone = new HashMap<>();

    private final Set<MirrorId> writing = new HashSet<>();
    private final List<Note> notes = new ArrayList<>();
    private final List<FlushedPosition> flushes = new ArrayList<>();
    private final Map<MirrorId, ToMirror> newest = new HashMap<>();
    private final Map<MirrorId, ArrayDeque<MirrorRequest>> sent = new HashMap<>();
    private final ArrayDeque<Runnable> answers = new ArrayDeque<>();
    private final Liveness liveness = new Liveness();
    private final CopyBudget budget = new CopyBudget(1 << 30, 0, new ListPermits());

    /** The mirrors whose servers send heartbeats. */
    private final Set<MirrorId> audible = new HashSet<>();

    private final VolumeCoordinator coordinator;
    private final VolumeRow volume;
    private ExtentRow row;
    private Optional<ArrayDeque<Runnable>> withheldByMetadata = Optional.empty();
    private int asks;
    private Optional<List<ExtentFlush>> idleReports = Optional.empty();
    private Optional<String> resigned = Optional.empty();
    private long now;

    /** Records the outcome of a request. */
    static final class Outcome implements Reply<Done> {

        private String text = "open";

        @Override
        public void done(Done done) {
            text = "done";
        }

        @Override
        public void failed(ErrorCode code, String message) {
            text = code.name();
        }

        /** {@code open}, {@code done}, or the code of the failure. */
        @Override
        public String toString() {
            return text;
        }
    }

    /** Both mirrors exist, with the given free space. Those in {@code inSync} are members. */
    CoordinatorFixture(List<MirrorId> inSync, long roomOfA, long roomOfB) {
        this(inSync, roomOfA, roomOfB, inSync.contains(B) ? 9 : 8);
    }

    /** The last change of A has seq 9, that of B {@code lastOfB}. */
    CoordinatorFixture(List<MirrorId> inSync, long roomOfA, long roomOfB, long lastOfB) {
        this(inSync, roomOfA, roomOfB, 9, lastOfB, List.of(A, B), Optional.empty(), 2);
    }

    /** Nothing was ever written. */
    static CoordinatorFixture blank(Optional<BlockSource> origin) {
        return new CoordinatorFixture(
                List.of(A, B), 1L << 40, 1L << 40, 0, 0, List.of(A, B), origin, 2);
    }

    /** The volume is a clone, and both mirrors are in sync. */
    static CoordinatorFixture cloneOf(BlockSource origin) {
        return new CoordinatorFixture(
                List.of(A, B), 1L << 40, 1L << 40, 9, 9, List.of(A, B), Optional.of(origin), 2);
    }

    /** The same after a lossy activation that no client has been told of. */
    static CoordinatorFixture cloneAfterLoss(BlockSource origin) {
        CoordinatorFixture stage =
                new CoordinatorFixture(
                        List.of(A, B), 1L << 40, 1L << 40, 9, 9, List.of(), Optional.of(origin), 2);
        stage.row = stage.row.withHistory(stage.row.history(), 1);
        List.of(A, B).forEach(stage::linkReturns);
        stage.pass(25);
        return stage;
    }

    /** Both mirrors are in sync, and only the servers of some can be reached. */
    static CoordinatorFixture reaching(List<MirrorId> reached) {
        return new CoordinatorFixture(
                List.of(A, B), 1L << 40, 1L << 40, 9, 9, reached, Optional.empty(), 2);
    }

    /** No link is up, and the metadata group has stopped answering after the lease grant. */
    static CoordinatorFixture withoutMetadata(List<MirrorId> inSync) {
        CoordinatorFixture fixture =
                new CoordinatorFixture(
                        inSync, 1L << 40, 1L << 40, 9, 9, List.of(), Optional.empty(), 2);
        fixture.metadataStops();
        return fixture;
    }

    /** Both mirrors are in sync and end at these seqs. A flush is recorded, and no link is up. */
    static CoordinatorFixture flushedThrough(long seq, long lastOfA, long lastOfB) {
        return new CoordinatorFixture(
                List.of(A, B),
                1L << 40,
                1L << 40,
                lastOfA,
                lastOfB,
                List.of(),
                Optional.empty(),
                new VolumePolicy(2, 1),
                new FlushedPosition(1, seq));
    }

    /** Both mirrors are in sync, and the volume requires two copies. */
    static CoordinatorFixture requiringTwoCopies() {
        return new CoordinatorFixture(
                List.of(A, B),
                1L << 40,
                1L << 40,
                9,
                9,
                List.of(A, B),
                Optional.empty(),
                new VolumePolicy(2, 1).withMinCopies(2),
                FlushedPosition.NONE);
    }

    /** Both mirrors are in sync, the volume should have three, and no link is up. */
    static CoordinatorFixture lackingAThirdMirror() {
        return new CoordinatorFixture(
                List.of(A, B), 1L << 40, 1L << 40, 9, 9, List.of(), Optional.empty(), 3);
    }

    /** A, B and C are in sync. */
    static CoordinatorFixture withThreeMembers(VolumePolicy policy) {
        List<MirrorId> all = List.of(A, B, C);
        return new CoordinatorFixture(
                all, 1L << 40, 1L << 40, 9, 9, all, Optional.empty(), policy, FlushedPosition.NONE);
    }

    /** Only A is in sync, one mirror is enough, and no link is up. */
    static CoordinatorFixture withASurplusMirror() {
        return new CoordinatorFixture(
                List.of(A), 1L << 40, 1L << 40, 9, 8, List.of(), Optional.empty(), 1);
    }

    /** Both mirrors are in sync, and one is enough. */
    static CoordinatorFixture wantingOneMirror() {
        return new CoordinatorFixture(
                List.of(A, B), 1L << 40, 1L << 40, 9, 9, List.of(A, B), Optional.empty(), 1);
    }

    /** The same with B retiring, after the check of A has found no blocks to read. */
    static CoordinatorFixture retiringB() {
        CoordinatorFixture stage = wantingOneMirror();
        stage.retire(B);
        long list = only(stage.taken(A), MirrorRequest.ListChanged.class).id();
        stage.reply(A, new MirrorReply.Changed(list, new BlockSet()));
        long flush = only(stage.taken(A), MirrorRequest.Flush.class).id();
        stage.write(0, 1); // in flight when the check ends
        stage.reply(A, new MirrorReply.Flushed(flush));
        stage.coordinator.tick();
        return stage;
    }

    private CoordinatorFixture(
            List<MirrorId> inSync,
            long roomOfA,
            long roomOfB,
            long lastOfA,
            long lastOfB,
            List<MirrorId> reached,
            Optional<BlockSource> origin,
            int wanted) {
        this(
                inSync,
                roomOfA,
                roomOfB,
                lastOfA,
                lastOfB,
                reached,
                origin,
                new VolumePolicy(wanted, 1),
                FlushedPosition.NONE);
    }

    private CoordinatorFixture(
            List<MirrorId> inSync,
            long roomOfA,
            long roomOfB,
            long lastOfA,
            long lastOfB,
            List<MirrorId> reached,
            Optional<BlockSource> origin,
            VolumePolicy policy,
            FlushedPosition flushed) {
        rooms.put(A, roomOfA);
        rooms.put(B, roomOfB);
        lasts.put(A, lastOfA);
        lasts.put(B, lastOfB);
        rooms.put(C, 1L << 40);
        lasts.put(C, inSync.contains(C) ? lastOfB : 0L);
        List<MirrorId> mirrors = inSync.contains(C) ? inSync : List.of(A, B);
        row =
                ExtentRow.born(new ExtentId(3), new VolumeId(2), 0, mirrors)
                        .withInSync(inSync)
                        .withHistory(List.of(new EpochStart(1, 1)), 0)
                        .withFlushed(flushed);
        volume = TestValues.volume(row, PAGES << 20, policy);
        VolumeView view =
                new VolumeView(
                        volume,
                        List.of(row),
                        mirrors.stream().collect(Collectors.toMap(id -> id, this::location)),
                        Map.of(),
                        List.of(),
                        List.of(),
                        false);
        coordinator =
                new VolumeCoordinator(
                        TestValues.CLUSTER,
                        EPOCH,
                        view,
                        serverOf(A),
                        Timing.DEFAULT,
                        budget,
                        this,
                        origin);
        mirrors.forEach(mirror -> liveness.connectFailed(serverOf(mirror), now));
        reached.forEach(this::linkReturns);
        coordinator.tick();
        coordinator.confirm(() -> {}); // as an attaching client does
        pass(0);
    }

    /** Another volume takes all permits of one use for resyncs from A to this mirror. */
    ListPermits.Permit occupyPermits(ListPermits.Use use, MirrorId target) {
        ListPermits.Disks disks =
                new ListPermits.Disks(location(A).device(), location(target).device());
        return budget.permits()
                .request(use, new VolumeId(99), disks, 1 << 20, new ListPermits.Priority(true, 0));
    }

    private LocationRow location(MirrorId mirror) {
        return new LocationRow(
                mirror, row.id(), serverOf(mirror), new DeviceId(new UUID(9, mirror.value())));
    }

    private static ServerId serverOf(MirrorId mirror) {
        return new ServerId("s" + mirror.value());
    }

    /** Advances the time, and delivers the automatic replies. */
    void pass(long millis) {
        for (long i = 0; i <= millis; i += 25) {
            now += Math.min(25, millis - i) * 1_000_000;
            coordinator.tick();
            liveness.running(now, now + 25_000_000);
            audible.forEach(mirror -> liveness.heard(serverOf(mirror), now));
            while (!answers.isEmpty()) {
                answers.remove().run();
            }
        }
    }

    /** The tables plan a snapshot. */
    void plan(SnapshotId snapshot) {
        plan(new SnapshotRow(snapshot, row.volume(), "s", 1, 0, List.of()));
    }

    /** Plans a group snapshot with another volume, at the given stage. */
    void plan(SnapshotId snapshot, SnapshotGroup.Stage stage) {
        plan(
                new SnapshotRow(snapshot, row.volume(), "s", 1, 0, List.of())
                        .inGroup(new SnapshotGroup(snapshot, 2, stage, EPOCH - 1)));
    }

    private void plan(SnapshotRow snapshot) {
        replan(List.of(snapshot));
    }

    /** The tables record a flush; the coordinator sees it with the next row that it gets. */
    void recordFlush(long seq) {
        row = row.withFlushed(new FlushedPosition(EPOCH, seq));
    }

    /** The coordinator's server reads the rows. */
    void readRows() {
        replan(List.of());
    }

    /** The tables drop a mirror that is not in sync, and the coordinator reads them. */
    void drop(MirrorId mirror) {
        List<MirrorId> others = row.mirrors().stream().filter(m -> !m.equals(mirror)).toList();
        row = row.withPlan(others, List.of(), row.planVersion() + 1);
        readRows();
    }

    /** The tables add a mirror; the coordinator sees it with the next row that it gets. */
    void place(MirrorId mirror) {
        List<MirrorId> all = Stream.concat(row.mirrors().stream(), Stream.of(mirror)).toList();
        row = row.withPlan(all, List.of(), row.planVersion() + 1);
    }

    /** The tables retire a mirror, and the coordinator reads them. */
    void retire(MirrorId mirror) {
        row = row.withPlan(row.mirrors(), List.of(mirror), row.planVersion() + 1);
        readRows();
    }

    VolumeCoordinator coordinator() {
        return coordinator;
    }

    /** The reported flushed positions, in order. */
    List<FlushedPosition> flushes() {
        return flushes;
    }

    @Override
    public void flushed(ExtentFlush flush) {
        flushes.add(flush.position());
    }

    /** Turns the records of idle extents on, and returns the list that receives them. */
    List<ExtentFlush> recordIdleExtents() {
        idleReports = Optional.of(new ArrayList<>());
        return idleReports.get();
    }

    @Override
    public boolean recordsIdleExtents() {
        return idleReports.isPresent();
    }

    @Override
    public void idle(ExtentFlush flush) {
        idleReports.orElseThrow().add(flush);
    }

    private void replan(List<SnapshotRow> snapshots) {
        coordinator.replanned(
                new VolumeView(
                        volume.withLease(new Lease(EPOCH, Optional.empty())),
                        List.of(row),
                        Map.of(A, location(A), B, location(B), C, location(C)),
                        Map.of(),
                        snapshots,
                        List.of(),
                        false));
    }

    /** The snapshot commands sent to the metadata group since the last call. */
    List<Command> told() {
        List<Command> all = List.copyOf(told);
        told.clear();
        return all;
    }

    /** All coordinators of a group have reached the stage that this one reported. */
    void advanced(Command step) {
        coordinator.advanced((Command.AdvanceSnapshot) step);
    }

    /** Another coordinator has aborted the group. */
    void givenUp(Command step) {
        coordinator.givenUp((Command.AdvanceSnapshot) step);
    }

    /** Time passes, and the coordinator does not run. */
    void freeze(long millis) {
        now += millis * 1_000_000;
    }

    /** A mirror's server dies silently. */
    void dies(MirrorId mirror) {
        lags(mirror);
        audible.remove(mirror);
    }

    /** A mirror answers no {@code Ask} and no {@code Fence}, but its server sends heartbeats. */
    void lags(MirrorId mirror) {
        gone.put(mirror, new ArrayDeque<>());
    }

    /** The mirror answers again. */
    void lives(MirrorId mirror) {
        answers.addAll(gone.remove(mirror));
        audible.add(mirror);
    }

    /** From now on, a mirror acknowledges every write. */
    void writes(MirrorId mirror) {
        writing.add(mirror);
    }

    /** A mirror's process has ended: its machine refuses connections. */
    void linkBreaks(MirrorId mirror) {
        linkIsRedialled(mirror);
        liveness.connectFailed(serverOf(mirror), now);
    }

    /** The link is down, and the handshake of the next one is not answered yet. */
    void linkIsRedialled(MirrorId mirror) {
        audible.remove(mirror);
        liveness.connecting(serverOf(mirror), now);
        coordinator.link(serverOf(mirror), false);
    }

    void linkReturns(MirrorId mirror) {
        audible.add(mirror);
        liveness.heard(serverOf(mirror), now);
        coordinator.link(serverOf(mirror), true);
    }

    /** The metadata group has marked the devices of these mirrors as slow. */
    void slow(MirrorId... mirrors) {
        liveness.slowDevices(
                Stream.of(mirrors)
                        .map(mirror -> location(mirror).device())
                        .collect(Collectors.toSet()));
    }

    void enterMaintenance(MirrorId mirror) {
        liveness.maintenance(Set.of(location(mirror).server()));
    }

    /**
     * The metadata leader hears from the servers of the mirrors in {@code alive}, and has found
     * those of {@code impaired} to be impaired, and the file systems of {@code full} to be full.
     */
    void judged(List<MirrorId> alive, List<MirrorId> impaired, List<MirrorId> full) {
        liveness.judged(
                new Avoided(
                        impaired.stream()
                                .map(CoordinatorFixture::serverOf)
                                .collect(Collectors.toSet()),
                        full.stream()
                                .map(mirror -> location(mirror).device())
                                .collect(Collectors.toSet())),
                alive.stream().map(CoordinatorFixture::serverOf).collect(Collectors.toSet()));
    }

    /** Sets the free space that a mirror reports. */
    void room(MirrorId mirror, long bytes) {
        rooms.put(mirror, bytes);
    }

    Outcome write(long first, int blocks) {
        Outcome outcome = new Outcome();
        coordinator.write(first, Payload.of(new byte[blocks << Blocks.SHIFT]), false, outcome);
        return outcome;
    }

    /** Writes a block as a client's attachment does. */
    Outcome clientWrite(long block) {
        Outcome outcome = new Outcome();
        MinimumCopies copies = coordinator.minimumCopies();
        if (!copies.refuses(outcome)) {
            coordinator.write(
                    block, Payload.of(new byte[Blocks.SIZE]), false, copies.checked(outcome));
        }
        return outcome;
    }

    Outcome trim(long first, int blocks) {
        Outcome outcome = new Outcome();
        coordinator.zero(first, blocks, true, false, outcome);
        return outcome;
    }

    /** Writes a block and flushes its extent. */
    Outcome writeThrough(long block) {
        Outcome outcome = new Outcome();
        coordinator.write(block, Payload.zeros(1), true, outcome);
        return outcome;
    }

    /** The clone has been flattened. */
    void standsAlone() {
        coordinator.standsAlone();
    }

    /** The volume with byte granularity, as clients have it. */
    ByteAccess bytes() {
        return bytes(BlockCipher.NONE);
    }

    ByteAccess bytes(BlockCipher cipher) {
        return new ByteAccess(coordinator, cipher);
    }

    Outcome flush() {
        Outcome outcome = new Outcome();
        coordinator.flush(outcome);
        return outcome;
    }

    /** Reads a block, and returns the list that will receive the result. */
    List<Payload> read(long block) {
        return read(block, 1);
    }

    /** Reads some blocks. */
    List<Payload> read(long first, int count) {
        List<Payload> answer = new ArrayList<>();
        coordinator.read(first, count, Reply.of(answer::add, (_, message) -> fail(message)));
        return answer;
    }

    /** Brings the resync of B to where it copies. */
    void startCopying(BlockSet changed) {
        for (var mirror : List.of(B, A)) {
            List<MirrorRequest> requests = taken(mirror);
            var list = only(requests, MirrorRequest.ListChanged.class);
            reply(mirror, new MirrorReply.Changed(list.id(), changed));
            listNoZeros(mirror, requests);
        }
        var start = only(taken(B), MirrorRequest.StartResync.class);
        reply(B, new MirrorReply.Copied(start.id()));
    }

    /** A mirror answers any of these requests for its zero runs with an empty list. */
    void listNoZeros(MirrorId mirror, List<MirrorRequest> requests) {
        for (MirrorRequest request : requests) {
            if (request instanceof MirrorRequest.ListZeros(long id)) {
                reply(mirror, new MirrorReply.Zeros(id, List.of()));
            }
        }
    }

    /** A mirror completes the one flush that it was sent. */
    void answerFlush(MirrorId mirror) {
        reply(mirror, new MirrorReply.Flushed(only(taken(mirror), MirrorRequest.Flush.class).id()));
    }

    /** The image of one block that has no data. */
    static PageImage hole(int page, int index, long seq) {
        byte[] kinds = {PageImage.HOLE};
        return new PageImage(page, new int[] {index}, new long[] {seq}, kinds, Payload.zeros(0));
    }

    /** The one request of a kind. */
    static <T> T only(List<MirrorRequest> requests, Class<T> type) {
        return requests.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .reduce((a, b) -> {
                    throw new AssertionError("more than one: " + requests);
                })
                .orElseThrow(() -> new AssertionError("no " + type + " in " + requests));
    }

    /** A mirror acknowledges everything that it was sent. */
    void written(MirrorId mirror) {
        MirrorRequest last = sentTo(mirror).getLast();
        if (last instanceof MirrorRequest.Write write) {
            reply(mirror, new MirrorReply.Written(write.record().position().seq(), room(mirror)));
        }
    }

    private ArrayDeque<MirrorRequest> sentTo(MirrorId mirror) {
        return sent.computeIfAbsent(mirror, m -> new ArrayDeque<>());
    }

    private long room(MirrorId mirror) {
        return Optional.ofNullable(rooms.get(mirror)).orElseThrow();
    }

    void reply(MirrorId mirror, MirrorReply reply) {
        ToMirror asked = Optional.ofNullable(newest.get(mirror)).orElseThrow();
        coordinator.received(new FromMirror(mirror, asked.epoch(), asked.conn(), reply));
    }

    /** The requests sent to a mirror since the last call, except those answered automatically. */
    List<MirrorRequest> taken(MirrorId mirror) {
        ArrayDeque<MirrorRequest> all = sentTo(mirror);
        List<MirrorRequest> taken = new ArrayList<>(all);
        all.clear();
        return taken;
    }

    /** The first block of each change that a mirror was sent since. */
    List<Long> writesTo(MirrorId mirror) {
        return changesTo(mirror).stream().map(change -> change.range().first()).toList();
    }

    /** The changes that a mirror was sent since. */
    List<Change> changesTo(MirrorId mirror) {
        return taken(mirror).stream()
                .filter(MirrorRequest.Write.class::isInstance)
                .map(request -> ((MirrorRequest.Write) request).record().change())
                .toList();
    }

    /** The number of read lease requests since the last call. */
    int asks() {
        int count = asks;
        asks = 0;
        return count;
    }

    /** The proposals sent to the metadata group, in order. */
    List<Command.MemberChange> proposals() {
        return proposals;
    }

    Optional<String> resigned() {
        return resigned;
    }

    /** The coordinator's events of one type, in order. */
    <T extends Note> List<T> notes(Class<T> kind) {
        return notes.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    // ---- CoordinatorPort ----

    @Override
    public long now() {
        return now;
    }

    @Override
    public Liveness liveness() {
        return liveness;
    }

    @Override
    public void send(ServerId server, ToMirror message) {
        MirrorId mirror = message.mirror();
        newest.put(mirror, message);
        switch (message.request()) {
            case MirrorRequest.Fence _ -> {
                sentTo(mirror).add(message.request());
                Position last =
                        new Position(1, Optional.ofNullable(lasts.get(mirror)).orElseThrow());
                gone.getOrDefault(mirror, answers)
                        .add(() ->
                                reply(
                                        mirror,
                                        new MirrorReply.Fenced(
                                                last, false, new BlockSet(), 0, room(mirror))));
            }
            case MirrorRequest.Ask ask -> {
                asks++;
                Runnable answer =
                        () -> reply(mirror, new MirrorReply.Promised(ask.id(), room(mirror)));
                gone.getOrDefault(mirror, answers).add(answer);
            }
            default -> {
                sentTo(mirror).add(message.request());
                if (writing.contains(mirror)
                        && message.request() instanceof MirrorRequest.Write write) {
                    answers.add(() ->
                            reply(
                                    mirror,
                                    new MirrorReply.Written(
                                            write.record().position().seq(), room(mirror))));
                }
            }
        }
    }

    @Override
    public void propose(Command.MemberChange change) {
        proposals.add(change);
        row = row.withInSync(membersAfter(change));
        Runnable answer =
                () ->
                        coordinator.changed(
                                change, new Answer.MemberResult(true, EPOCH, List.of(row)));
        withheldByMetadata.orElse(answers).add(answer);
    }

    void limitCopyRate(long bytesPerSecond) {
        budget.rate(bytesPerSecond, now);
    }

    /** The metadata group answers no proposal from now on. */
    void metadataStops() {
        withheldByMetadata = Optional.of(new ArrayDeque<>());
    }

    void metadataResumes() {
        withheldByMetadata.ifPresent(answers::addAll);
        withheldByMetadata = Optional.empty();
    }

    private List<MirrorId> membersAfter(Command.MemberChange change) {
        List<MirrorId> members = new ArrayList<>(row.inSync());
        switch (change) {
            case Command.Activate activate -> members = activate.keep();
            case Command.AddMember add -> members.add(add.mirror());
            case Command.RemoveMember remove -> members.remove(remove.mirror());
            case Command.RecordLossTold _ -> {}
        }
        return members;
    }

    @Override
    public void taken(Command.SnapshotTaken snapshot) {
        told.add(snapshot);
    }

    @Override
    public void advance(Command.AdvanceSnapshot step) {
        told.add(step);
    }

    @Override
    public void giveUp(Command.GiveUpSnapshot snapshot) {
        told.add(snapshot);
    }

    @Override
    public void serving() {}

    @Override
    public void resigned(String why) {
        resigned = Optional.of(why);
    }

    @Override
    public void noted(Note note) {
        notes.add(note);
    }
}
