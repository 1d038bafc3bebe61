package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.store.DeviceStore;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredGeneration;
import io.ashlar.dataplane.store.StoredMirror;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The reference model of a device, with one log for all its mirrors. Appended records survive a
 * process crash. A power failure leaves a prefix of the log that includes the last completed sync,
 * and makes every mirror suspect. Mirror state, creations and drops are durable when answered.
 */
final class ModelDevice implements DeviceStore {

    private record Pending(MirrorId mirror, StoreRequest request, Consumer<StoreAnswer> reply) {}

    /** Delivers the device's replies to a process. */
    interface Deliver {
        void deliver(Runnable reply);
    }

    /** The levels of reported free space. */
    enum Room {
        NONE,
        LITTLE,
        PLENTY
    }

    /** The unreported reserve of a full device, in blocks, unless a fault changes it. */
    static final int MARGIN = 64;

    private static final StoreAnswer DONE = new StoreAnswer.Done();
    private static final int RESYNC_START_BLOCKS = 6;
    private static final long UNLIMITED = Long.MAX_VALUE >> Blocks.SHIFT;

    private final DeviceId id;
    private final EventQueue eventQueue;
    private final SeededRandom rng;
    private final Checker watch;
    private final boolean skipsZeros;
    private final Map<MirrorId, ModelMirror> mirrors = new LinkedHashMap<>();
    private final Map<MirrorId, Long> busyUntil = new LinkedHashMap<>();
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private List<ModelMirror.Undo> unsynced = new ArrayList<>();
    private Deliver deliver = Runnable::run;
    private long capacityBlocks = UNLIMITED;
    private long margin;
    private Room level = Room.PLENTY;
    private long levelSince;
    private long stalledUntil;
    private long slownessFactor = 1;
    private boolean failed;
    private boolean syncsFail;
    private boolean syncFailed;
    private int process;
    private StoredGeneration generation = StoredGeneration.NONE;

    ModelDevice(
            DeviceId id,
            EventQueue eventQueue,
            SeededRandom rng,
            Checker watch,
            boolean skipsZeros) {
        this.skipsZeros = skipsZeros;
        this.id = id;
        this.eventQueue = eventQueue;
        this.rng = rng;
        this.watch = watch;
    }

    @Override
    public DeviceId device() {
        return id;
    }

    @Override
    public long capacityBytes() {
        return capacityBlocks << Blocks.SHIFT;
    }

    @Override
    public long roomBytes() {
        return toldRoom() << Blocks.SHIFT;
    }

    @Override
    public long roomBytes(MirrorId mirror) {
        return failed ? Long.MAX_VALUE : roomBytes();
    }

    /** A process opens it; answers go through {@code to}. */
    List<StoredMirror> open(Deliver to) {
        deliver = to;
        failed = false;
        syncsFail = false;
        if (syncFailed) {
            mirrors.values().forEach(mirror -> mirror.suspect(eventQueue.now()));
            syncFailed = false;
        }
        return recovered();
    }

    @Override
    public List<StoredMirror> recovered() {
        return mirrors.values().stream().map(ModelMirror::stored).toList();
    }

    Optional<ModelMirror> mirror(MirrorId mirror) {
        return Optional.ofNullable(mirrors.get(mirror));
    }

    Collection<ModelMirror> mirrors() {
        return mirrors.values();
    }

    StoredGeneration generation() {
        return generation;
    }

    void generation(StoredGeneration next) {
        generation = next;
    }

    // ---- faults ----

    /** Copies everything that was appended, so that it can replace this device later. */
    ModelDevice image() {
        ModelDevice copy = new ModelDevice(id, eventQueue, rng.split(), watch, skipsZeros);
        copy.generation = generation;
        copy.syncFailed = syncFailed;
        mirrors.forEach((mirror, stored) -> copy.mirrors.put(mirror, stored.image()));
        return copy;
    }

    /** The process has died. Each mirror keeps a prefix of its requests in flight. */
    void crash() {
        process++;
        int cut = rng.below(pending.size() + 1);
        List<Pending> taken = new ArrayList<>(pending);
        pending.clear();
        taken.subList(0, cut).forEach(this::perform);
        busyUntil.clear();
    }

    /** The machine lost its power. */
    void losePower() {
        crash();
        int kept = rng.below(unsynced.size() + 1);
        for (int i = unsynced.size() - 1; i >= kept; i--) {
            unsynced.get(i).revert();
        }
        settle(kept);
        unsynced.clear();
        mirrors.values().forEach(mirror -> mirror.suspect(eventQueue.now()));
    }

    void stall(long until) {
        stalledUntil = until;
    }

    void slowness(long factor) {
        slownessFactor = factor;
    }

    /** From now on every request fails, until a process opens it again. */
    void fail() {
        failed = true;
    }

    void failSyncs() {
        syncsFail = true;
    }

    boolean broken() {
        return failed || syncsFail;
    }

    /** Repairs all remaining corrupt current versions, as an operator would. */
    void heal() {
        for (ModelMirror mirror : mirrors.values()) {
            for (int block = 0; block < mirror.blocks(); block++) {
                if (mirror.cell(block).rotten()) {
                    mirror.rot(block, false);
                }
            }
        }
    }

    /** Fills the device, leaving this many free blocks and an unreported reserve. */
    void room(long blocks, long untold) {
        margin = untold;
        capacityBlocks = countUsed() + blocks + untold;
        noteRoom();
    }

    /** Makes the free space unlimited again. */
    void roomAgain() {
        margin = 0;
        capacityBlocks = UNLIMITED;
        noteRoom();
    }

    /** How long the reported free space has been at this level; 0 if it is not. */
    long lasts(Room kind) {
        return level == kind ? eventQueue.now() - levelSince : 0;
    }

    private void noteRoom() {
        Room now = capacityBlocks == UNLIMITED ? Room.PLENTY : Room.LITTLE;
        now = toldRoom() == 0 ? Room.NONE : now;
        if (now != level) {
            level = now;
            levelSince = eventQueue.now();
        }
    }

    // ---- requests ----

    @Override
    public void submit(MirrorId mirror, StoreRequest request, Consumer<StoreAnswer> reply) {
        Pending asked = new Pending(mirror, request, reply);
        pending.add(asked);
        long start = Math.max(eventQueue.now(), stalledUntil);
        long done = start + slownessFactor * service(request);
        done = Math.max(done, busyUntil.getOrDefault(mirror, 0L));
        busyUntil.put(mirror, done);
        int asOf = process;
        eventQueue.at(
                done,
                () -> {
                    if (process == asOf) {
                        pending.remove(asked);
                        StoreAnswer answer = perform(asked);
                        deliver.deliver(() -> reply.accept(answer));
                    }
                });
    }

    private long service(StoreRequest request) {
        return switch (request) {
            case StoreRequest.Sync _ -> rng.skewed(Nanos.micros(100), Nanos.millis(20));
            case StoreRequest.Persist _, StoreRequest.Create _, StoreRequest.Drop _ ->
                    rng.skewed(Nanos.micros(100), Nanos.millis(5));
            case StoreRequest.Append _,
                    StoreRequest.Read _,
                    StoreRequest.Verify _,
                    StoreRequest.ListChanged _,
                    StoreRequest.ListRuns _,
                    StoreRequest.ReadAsOf _,
                    StoreRequest.ListCuts _,
                    StoreRequest.KeepSnapshots _,
                    StoreRequest.ReadImage _,
                    StoreRequest.ListZeros _,
                    StoreRequest.ReadTail _ ->
                    rng.skewed(Nanos.micros(20), Nanos.millis(3));
        };
    }

    private StoreAnswer perform(Pending asked) {
        if (failed) {
            return new StoreAnswer.Failed(ErrorCode.IO, "simulated failure of " + id);
        }
        if (asked.request() instanceof StoreRequest.Create create) {
            mirrors.computeIfAbsent(
                            asked.mirror(), m -> new ModelMirror(m, create.label(), skipsZeros))
                    .relabel(create.label());
            return DONE;
        }
        ModelMirror mirror = mirrors.get(asked.mirror());
        if (mirror == null) {
            return new StoreAnswer.Failed(ErrorCode.NOT_FOUND, "no mirror " + asked.mirror());
        }
        return switch (asked.request()) {
            case StoreRequest.Create _ -> throw new IllegalStateException("handled before");
            case StoreRequest.Drop _ -> {
                watch.dropped(mirror);
                mirrors.remove(asked.mirror());
                noteRoom();
                yield DONE;
            }
            case StoreRequest.Persist persist -> {
                watch.persisted(mirror, persist.standing());
                mirror.standing(persist.standing());
                yield DONE;
            }
            case StoreRequest.Append append -> append(mirror, append.record());
            case StoreRequest.Sync _ -> sync(mirror);
            case StoreRequest.Read read -> mirror.read(read.range());
            case StoreRequest.Verify verify -> mirror.verify(verify.page());
            case StoreRequest.ListChanged list ->
                    new StoreAnswer.Changed(mirror.changedAfter(list.after()));
            case StoreRequest.ReadAsOf read -> mirror.readAsOf(read.cut(), read.range());
            case StoreRequest.ListRuns list -> mirror.runs(list.query());
            case StoreRequest.ListCuts _ -> new StoreAnswer.Cuts(mirror.cuts(), 0);
            case StoreRequest.KeepSnapshots keep -> {
                mirror.keep(keep);
                yield DONE;
            }
            case StoreRequest.ListZeros _ -> new StoreAnswer.Zeros(mirror.zeroRuns());
            case StoreRequest.ReadImage image -> mirror.image(image.page(), image.mask());
            case StoreRequest.ReadTail tail -> {
                if (tail.from() < mirror.keptFrom()) {
                    watch.forgotten(mirror, tail.from());
                }
                yield mirror.tail(tail.from(), tail.to());
            }
        };
    }

    private StoreAnswer append(ModelMirror mirror, JournalRecord record) {
        if (!mirror.continues(record)) {
            return new StoreAnswer.Failed(
                    ErrorCode.INVALID, record + " does not follow " + mirror.last());
        }
        if (!hasRoom(record, mirror.grows(record))) {
            return new StoreAnswer.Failed(ErrorCode.NO_SPACE, "device " + id + " is full");
        }
        watch.appending(mirror, record);
        unsynced.add(mirror.apply(record));
        watch.appended(mirror, record);
        noteRoom();
        return DONE;
    }

    /** Only sequenced changes may use the reserve. A stale list needs several blocks. */
    private boolean hasRoom(JournalRecord record, int grows) {
        return switch (record) {
            case JournalRecord.Write _ -> grows <= room();
            case JournalRecord.CopyPage _ -> grows <= toldRoom();
            case JournalRecord.ResyncStart _ -> toldRoom() >= RESYNC_START_BLOCKS;
            case JournalRecord.Repair _, JournalRecord.CopyZeros _ -> true;
        };
    }

    /** Covers this mirror's earlier appends, and a random part of the log after them. */
    private StoreAnswer sync(ModelMirror mirror) {
        if (syncsFail) {
            failed = true;
            syncFailed = true;
            return new StoreAnswer.Failed(ErrorCode.IO, "simulated failure to sync " + id);
        }
        int least = unsynced.size();
        while (least > 0 && unsynced.get(least - 1).mirror() != mirror) {
            least--;
        }
        int covered = least + rng.below(unsynced.size() - least + 1);
        settle(covered);
        unsynced = new ArrayList<>(unsynced.subList(covered, unsynced.size()));
        return DONE;
    }

    private void settle(int covered) {
        for (int i = 0; i < covered; i++) {
            unsynced.get(i).mirror().durable(unsynced.get(i));
        }
    }

    private long room() {
        return capacityBlocks - used();
    }

    private long toldRoom() {
        return Math.max(0, room() - margin);
    }

    private long used() {
        if (capacityBlocks == UNLIMITED) {
            return 0; // not counted while space is unlimited
        }
        return countUsed();
    }

    private long countUsed() {
        long n = 0;
        for (ModelMirror mirror : mirrors.values()) {
            for (int block = 0; block < mirror.blocks(); block++) {
                n += mirror.cell(block).hasData() ? 1 : 0;
            }
        }
        return n;
    }

    @Override
    public void close() {
        crash();
        settle(unsynced.size());
        unsynced.clear();
    }
}
