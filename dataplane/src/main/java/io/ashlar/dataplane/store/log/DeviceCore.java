package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.MirrorRow;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.format.SyncedMark;
import io.ashlar.dataplane.store.log.gc.Coalescer;
import io.ashlar.dataplane.store.log.gc.Compressor;
import io.ashlar.dataplane.store.log.gc.Defragmenter;
import io.ashlar.dataplane.store.log.gc.Housekeeping;
import io.ashlar.dataplane.store.log.gc.LogShrinker;
import io.ashlar.dataplane.store.log.read.ChangedBlocksScan;
import io.ashlar.dataplane.store.log.read.DirectReads;
import io.ashlar.dataplane.store.log.read.DiskReads;
import io.ashlar.dataplane.store.log.read.FastPathReads;
import io.ashlar.dataplane.store.log.read.LocationLoader;
import io.ashlar.dataplane.store.log.read.Reads;
import io.ashlar.dataplane.store.log.read.RunScan;
import io.ashlar.dataplane.store.log.read.TailReads;
import io.ashlar.dataplane.store.log.read.ZeroRunScan;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.DiskLatency;
import io.ashlar.dataplane.store.log.state.LocationMemory;
import io.ashlar.dataplane.store.log.state.MirrorSizes;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.Segments;
import io.ashlar.dataplane.store.log.state.SpaceCensus;
import io.ashlar.dataplane.store.log.task.IncrementalJobs;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import io.ashlar.dataplane.store.log.write.AppendRules;
import io.ashlar.dataplane.store.log.write.Appender;
import io.ashlar.dataplane.store.log.write.Checkpoint;
import io.ashlar.dataplane.store.log.write.Durability;
import io.ashlar.dataplane.store.log.write.LogTail;
import io.ashlar.dataplane.store.log.write.PendingRecord;
import io.ashlar.dataplane.store.log.write.SpaceAdmission;
import io.ashlar.dataplane.store.log.write.SpacePolicy;
import io.ashlar.dataplane.store.log.write.SpaceReservation;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the request processing of a device. It starts no threads itself; {@code DeviceThread}
 * drives it. {@link #submit} processes requests in order, and {@link #flush} writes their records
 * to the log and sends the replies. All calls, including I/O task completions, must come from one
 * thread at a time.
 *
 * <p>After a write or sync fails, the device stays failed. All waiting and later requests get that
 * error.
 */
final class DeviceCore {

    private static final Logger LOG = LoggerFactory.getLogger(DeviceCore.class);
    private static final StoreAnswer DONE = new StoreAnswer.Done();

    /** The reply to a read that ran out of memory. The caller may retry. */
    private static final StoreAnswer.Failed NO_MEMORY =
            new StoreAnswer.Failed(
                    ErrorCode.INVALID, "not enough memory for the result; try again");

    private final Device device;
    private final LogTail tail;
    private final SpacePolicy space;
    private final SpaceAdmission admission;
    private final SpaceReservation reservation;
    private final StaleListLimit staleLists;
    private final Durability durability;
    private final Checkpoint checkpoint;
    private final Appender appender;
    private final Housekeeping housekeeping;
    private final LogShrinker shrinker;
    private final Compressor compressor;
    private final Defragmenter defragmenter;
    private final Coalescer coalescer;
    private final DirectReads directReads;
    private final LocationLoader locationLoader;
    private final Reads reads;
    private final TailReads tailReads;
    private final MapMissQueue mapMisses;
    private final IncrementalJobs work = new IncrementalJobs();
    private final List<StoredMirror> recovered;

    private final List<Consumer<StoreAnswer>> appended = new ArrayList<>();
    private final ParkedRequests parked = new ParkedRequests();
    private volatile Optional<StoreAnswer.Failed> failure = Optional.empty();
    private boolean failureRecorded;
    private final AtomicLong logBytes = new AtomicLong();

    DeviceCore(
            Recovery.Opened opened,
            DeviceEnvironment environment,
            LogOptions options,
            IoTaskRunner ioTasks) {
        this.device = opened.device();
        this.tail =
                new LogTail(
                        device,
                        environment.salts(),
                        options.batchBytes(),
                        options.aheadBytes(),
                        options.directWrites(),
                        opened.end());
        if (opened.resumeAt() != 0) {
            tail.resumeAt(opened.resumeAt());
        }
        this.space =
                new SpacePolicy(device.segments, tail, device.cache, options.checkpointBytes());
        this.admission = new SpaceAdmission(device, space);
        this.staleLists = new StaleListLimit(device);
        this.reservation =
                new SpaceReservation(device.log, device.segments, space::segmentsToPreallocate);
        this.durability = new Durability(device, tail, ioTasks, options.dirtyBytes());
        this.checkpoint = new Checkpoint(device, tail, durability);
        this.appender = new Appender(tail, checkpoint);
        this.housekeeping =
                new Housekeeping(
                        device,
                        tail,
                        space,
                        checkpoint,
                        appender,
                        durability,
                        ioTasks,
                        options.checkpointBytes());
        this.shrinker =
                new LogShrinker(
                        device, tail, space, reservation, durability, housekeeping.compaction());
        this.compressor =
                new Compressor(device, tail, space, admission, appender, durability, ioTasks);
        this.defragmenter = new Defragmenter(device, tail, space, admission, appender, ioTasks);
        this.coalescer = new Coalescer(device, space, checkpoint, appender, durability);
        this.locationLoader = new LocationLoader(device, ioTasks);
        this.directReads = new DirectReads(device);
        this.reads = new Reads(device, tail, ioTasks, directReads);
        this.tailReads = new TailReads(device);
        this.mapMisses = new MapMissQueue(device, ioTasks, this::process);
        this.recovered = device.mirrors.values().stream().map(MirrorState::stored).toList();
        device.cache.locations().start();
        space.keepHeadroom(device.log);
        admission.publish();
        device.mirrors.values().forEach(device.pendingByMirror::added);
    }

    /** Creates the read path that bypasses this class. */
    FastPathReads fastPathReads(DiskReads disk, FastPathReads.Fallback fallback) {
        return new FastPathReads(
                device, tail, () -> failure.isPresent(), disk, directReads, fallback);
    }

    Compressor compressor() {
        return compressor;
    }

    /** Starts no more optional background work, because the device is closing. */
    void stopRewriting() {
        compressor.stop();
        defragmenter.stop();
    }

    Superblock superblock() {
        return device.superblock;
    }

    List<StoredMirror> recovered() {
        return recovered;
    }

    /** Returns the current state of all mirrors. */
    List<StoredMirror> mirrors() {
        return device.mirrors.values().stream().map(MirrorState::stored).toList();
    }

    /** Returns the live bytes of each mirror. */
    Map<MirrorId, Long> mirrorSizes() {
        return MirrorSizes.of(device);
    }

    /** See {@link LogStore#nextToScrub}. */
    Optional<ScrubPage> nextToScrub(long mirror, int page) {
        try {
            return failure.isPresent() ? Optional.empty() : ScrubPage.next(device, mirror, page);
        } catch (UncheckedIOException e) {
            fail(e);
            return Optional.empty();
        }
    }

    /** See {@link LogStore#knownDamage}. */
    List<DamagedPage> knownDamage() {
        try {
            return failure.isPresent() ? List.of() : reads.knownDamage().list();
        } catch (UncheckedIOException e) {
            fail(e);
            return List.of();
        }
    }

    /** See {@link LogStore#countSpace}. */
    Optional<List<MirrorSpace>> countSpace() {
        try {
            return failure.isPresent() ? Optional.empty() : Optional.of(SpaceCensus.step(device));
        } catch (UncheckedIOException e) {
            fail(e);
            return Optional.empty();
        }
    }

    /** See {@link LogStore#onDamage}. Thread-safe. */
    void onDamage(ObjIntConsumer<MirrorId> listener) {
        device.damage.set(listener);
    }

    void probe() {
        if (failure.isEmpty()) {
            reads.probe();
            durability.syncSoon();
        }
    }

    /** Returns the disk's latency since the previous call. Thread-safe. */
    ServerLoad.DeviceLatency takeLatency() {
        DiskLatency.Sample read = device.readLatency.take();
        DiskLatency.Sample sync = device.syncLatency.take();
        return new ServerLoad.DeviceLatency(
                device.superblock.device(),
                read.requests(),
                read.meanMicros(),
                sync.requests(),
                sync.meanMicros());
    }

    /** Returns the device's usage and counters. */
    DeviceUse use() {
        return new DeviceUse(
                device.superblock.capacity(),
                device.segments.liveBytes(),
                admission.availableBytes(),
                logBytes(),
                housekeeping.cleanedBytes(),
                durability.syncs());
    }

    /**
     * Reports the usage after the requests that wait for map pages, so that a disk whose reads hang
     * counts as unresponsive.
     */
    void use(Consumer<DeviceUse> reply) {
        mapMisses.afterWaiting(() -> reply.accept(use()));
    }

    /** Returns the log bytes submitted with direct I/O. Thread-safe. */
    long directBytes() {
        return tail.directBytes();
    }

    /** See {@link LogStore#mapMisses}. */
    long mapMisses() {
        return device.cache.misses();
    }

    /** See {@link LogStore#finalizedWhen}. */
    void finalizedWhen(BooleanSupplier test) {
        housekeeping.conversion().finalizedWhen(test);
    }

    /** See {@link LogStore#unconvertedBytes}. */
    long unconvertedBytes() {
        return housekeeping.conversion().remainingBytes();
    }

    /** See {@link LogStore#defragmentedBytes}. */
    long defragmentedBytes() {
        return defragmenter.rewrittenBytes();
    }

    /** See {@link LogStore#locationBytes}. */
    long locationBytes() {
        return LocationMemory.bytesFor(device.cache.locations().size());
    }

    /** Returns the bytes written to the log since the device was opened. Thread-safe. */
    long logBytes() {
        return logBytes.get();
    }

    /** Returns the free space as of the last flush (see {@code DeviceStore}). Thread-safe. */
    long availableBytes() {
        return admission.availableBytes();
    }

    /** Returns the rules for who may use the free space. */
    SpaceAdmission admission() {
        return admission;
    }

    StaleListLimit staleLists() {
        return staleLists;
    }

    SpaceReservation reservation() {
        return reservation;
    }

    /** Returns the error if the device has failed. Thread-safe. */
    Optional<StoreAnswer.Failed> failure() {
        return failure;
    }

    /** See {@code DeviceStore.expectReads}. Thread-safe. */
    void expectReads(MirrorId mirror, boolean expected) {
        tail.bypass().expectReads(mirror, expected);
    }

    /** Called once a second. Detects lost direct writes, and advances the paced background work. */
    void tick() {
        try {
            if (failure.isEmpty()) {
                tail.awaitQueued();
                shrinker.tick();
                staleLists.tick();
                device.pendingByMirror.forgetDropped();
                compressor.tick();
                defragmenter.requested(directReads.takeShortReads() * Blocks.SIZE);
                defragmenter.tick();
                coalescer.tick();
                housekeeping.conversion().tick();
                locationLoader.tick();
            } else {
                device.cache.releaseUnused();
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /**
     * Processes a request, now or when its block map pages have been read. Its record is visible to
     * the mirror's next request, and is written by {@link #flush}.
     */
    void submit(MirrorId id, StoreRequest request, Consumer<StoreAnswer> reply) {
        QueuedRequest queued = new QueuedRequest(id, request, reply);
        failure.ifPresentOrElse(reply, () -> mapMisses.submit(queued));
    }

    private void process(QueuedRequest queued) {
        if (!(queued.request() instanceof StoreRequest.Verify)) {
            housekeeping.compaction().pause();
            housekeeping.conversion().requested();
        }
        if (failure.isPresent() || !parked.holdsBack(queued)) {
            dispatch(queued);
        }
    }

    private void dispatch(QueuedRequest pending) {
        try {
            if (failure.isEmpty()) {
                answer(pending.mirror(), pending.request(), pending.reply());
                return;
            }
        } catch (OutOfMemoryError e) {
            if (isReadOnly(pending.request())) {
                LOG.error(
                        "device {}: a read was refused for lack of memory",
                        device.superblock.device(),
                        e);
                pending.reply().accept(NO_MEMORY);
                return;
            }
            fail(e);
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
        failure.ifPresent(pending.reply());
    }

    private static boolean isReadOnly(StoreRequest request) {
        return switch (request) {
            case StoreRequest.Read _,
                    StoreRequest.ReadAsOf _,
                    StoreRequest.ReadImage _,
                    StoreRequest.ListRuns _,
                    StoreRequest.Verify _ ->
                    true;
            default -> false;
        };
    }

    /** Retries the parked requests in order, until one must wait again. */
    private void unpark() {
        parked.takeAll().forEach(this::process);
    }

    private void answer(MirrorId id, StoreRequest request, Consumer<StoreAnswer> reply)
            throws IOException {
        if (request instanceof StoreRequest.Create(MirrorLabel label)) {
            create(id, label, reply);
            return;
        }
        MirrorState mirror = device.mirrors.get(id);
        if (mirror != null) {
            perform(mirror, request, reply);
        } else if (request instanceof StoreRequest.Drop) {
            reply.accept(DONE);
        } else {
            refuse(
                    reply,
                    ErrorCode.NOT_FOUND,
                    "no mirror " + id + " on device " + device.superblock.device());
        }
    }

    private void perform(MirrorState mirror, StoreRequest request, Consumer<StoreAnswer> reply)
            throws IOException {
        switch (request) {
            case StoreRequest.Create _ -> throw new IllegalStateException("taken before");
            case StoreRequest.Drop _ -> drop(mirror, reply);
            case StoreRequest.Persist(Standing standing) -> persist(mirror, standing, reply);
            case StoreRequest.Append(JournalRecord record) -> append(mirror, record, reply);
            case StoreRequest.Sync _ -> durability.await(reply);
            case StoreRequest.Read(BlockRange range) -> {
                if (within(mirror, range, reply)) {
                    defragmenter.requested((long) range.count() * Blocks.SIZE);
                    reads.blocks(mirror, range, reply);
                }
            }
            case StoreRequest.Verify(int page) -> {
                if (within(mirror, page, reply)) {
                    reads.verify(mirror, page, reply);
                }
            }
            case StoreRequest.ListChanged(long after) ->
                    work.begin(new ChangedBlocksScan(mirror, after, () -> present(mirror), reply));
            case StoreRequest.ReadAsOf(Cut cut, BlockRange range) -> {
                if (within(mirror, range, reply) && hasSnapshot(mirror, cut, range, reply)) {
                    defragmenter.requested((long) range.count() * Blocks.SIZE);
                    reads.asOf(mirror, cut, range, reply);
                }
            }
            case StoreRequest.ListRuns(RunQuery query) -> {
                if (within(mirror, query.range(), reply)
                        && (query.cut().isEmpty()
                                || hasSnapshot(mirror, query.cut().get(), query.range(), reply))) {
                    reply.accept(new RunScan(mirror, device.cache, query).run());
                }
            }
            case StoreRequest.ListCuts _ -> {
                long next = Segments.blocksOf(mirror.versions.cost()) << Blocks.SHIFT;
                reply.accept(new StoreAnswer.Cuts(mirror.versions.cuts(), next));
            }
            case StoreRequest.ListZeros _ ->
                    work.begin(new ZeroRunScan(mirror, () -> present(mirror), reply));
            case StoreRequest.KeepSnapshots keep -> keep(mirror, keep, reply);
            case StoreRequest.ReadImage(int page, long[] mask) -> {
                if (within(mirror, page, reply)) {
                    reads.image(mirror, page, mask, reply);
                }
            }
            case StoreRequest.ReadTail tailRequest -> {
                tail.flush();
                reply.accept(tailReads.read(mirror, tailRequest));
            }
        }
    }

    private void create(MirrorId id, MirrorLabel label, Consumer<StoreAnswer> reply) {
        MirrorState present = device.mirrors.get(id);
        if (!label.cluster().equals(device.superblock.cluster())) {
            refuse(
                    reply,
                    ErrorCode.WRONG_CLUSTER,
                    "mirror " + id + " belongs to cluster " + label.cluster());
        } else if (present == null) {
            MirrorRow row = new MirrorRow(id, label, Standing.NEW, tail.number());
            MirrorState mirror = new MirrorState(row, device);
            device.mirrors.put(id, mirror);
            device.pendingByMirror.added(mirror);
            durability.tableChanged();
            durability.await(reply);
        } else {
            relabel(present, label, reply);
        }
    }

    private void relabel(MirrorState present, MirrorLabel label, Consumer<StoreAnswer> reply) {
        MirrorLabel has = present.row.label();
        if (!has.extent().equals(label.extent())) {
            refuse(
                    reply,
                    ErrorCode.ALREADY_EXISTS,
                    "mirror " + present.row.id() + " holds extent " + has.extent());
            return;
        }
        if (label.extentBlocks() < has.extentBlocks()) {
            refuse(
                    reply,
                    ErrorCode.INVALID,
                    "mirror %s has %s blocks and cannot shrink to %s"
                            .formatted(present.row.id(), has.extentBlocks(), label.extentBlocks()));
            return;
        }
        if (has.key().isPresent()
                && !has.key().map(WrappedKey::id).equals(label.key().map(WrappedKey::id))) {
            refuse(
                    reply,
                    ErrorCode.INVALID,
                    "mirror %s is encrypted, and the new label has a different key or none"
                            .formatted(present.row.id()));
            return;
        }
        if (!label.equals(has)) {
            present.relabel(label);
            durability.tableChanged();
        }
        durability.await(reply); // its creation may not be durable yet
    }

    private boolean present(MirrorState mirror) {
        return mirror.equals(device.mirrors.get(mirror.row.id()));
    }

    /**
     * Removes the mirror at once, and replies when that is durable. Its space is reclaimed later.
     */
    private void drop(MirrorState mirror, Consumer<StoreAnswer> reply) throws IOException {
        device.mirrors.remove(mirror.row.id());
        device.pendingByMirror.removed(mirror.row.id());
        admission.dropped(mirror.row.id());
        expectReads(mirror.row.id(), true); // reset the hint to its default
        mirror.tail.restart(1);
        durability.tableChanged();
        durability.await(reply);
        mirror.versions.end();
        mirror.versions.maps().forEach(housekeeping::clear);
    }

    private void persist(MirrorState mirror, Standing standing, Consumer<StoreAnswer> reply) {
        if (standing.accepted() < mirror.row.standing().accepted()) {
            refuse(
                    reply,
                    ErrorCode.FENCED,
                    "the accepted epoch cannot decrease from "
                            + mirror.row.standing().accepted()
                            + " to "
                            + standing.accepted());
            return;
        }
        if (!standing.equals(mirror.row.standing())) {
            mirror.row = mirror.row.with(standing);
            durability.tableChanged();
        }
        durability.await(reply); // an equal state may not be durable yet
    }

    private void append(MirrorState mirror, JournalRecord record, Consumer<StoreAnswer> reply)
            throws IOException {
        Optional<String> rejection = AppendRules.rejection(mirror, record);
        if (rejection.isPresent()) {
            refuse(reply, ErrorCode.INVALID, rejection.get());
            return;
        }
        if (record instanceof JournalRecord.ResyncStart start
                && !staleLists.admits(
                        mirror, start.stale(), admission.isAwaited(mirror.row.id()))) {
            refuse(reply, ErrorCode.UNAVAILABLE, "the device is busy with other resyncs");
            return;
        }
        if (AppendRules.superseded(mirror, record)) {
            appended.add(reply); // reply in order with earlier appends
            return;
        }
        long reservedPages =
                Math.min(AppendRules.pagesToReserve(mirror, record), space.availablePages());
        PendingRecord pendingRecord = PendingRecord.of(mirror, record, (int) reservedPages);
        long liveBytesAdded =
                AppendRules.liveBytesAdded(
                        mirror,
                        record,
                        padded(pendingRecord),
                        record instanceof JournalRecord.CopyPage
                                && compressor.isWanted(mirror)
                                && space.hasHalfOfMargin());
        append(mirror, new StoreRequest.Append(record), pendingRecord, liveBytesAdded, reply);
    }

    private void keep(
            MirrorState mirror, StoreRequest.KeepSnapshots keep, Consumer<StoreAnswer> reply)
            throws IOException {
        List<Cut> kept = mirror.versions.without(keep.keep(), keep.known());
        if (kept.size() == mirror.versions.cuts().size()) {
            reply.accept(DONE);
        } else {
            append(mirror, keep, PendingRecord.keep(mirror.row.owner(), kept), 0, reply);
        }
    }

    private long padded(PendingRecord pendingRecord) {
        return tail.paddedBytes(
                pendingRecord.record().body().length,
                pendingRecord.payload().length,
                pendingRecord.payload().length >> Blocks.SHIFT);
    }

    private void append(
            MirrorState mirror,
            StoreRequest request,
            PendingRecord pendingRecord,
            long liveBytesAdded,
            Consumer<StoreAnswer> reply)
            throws IOException {
        reservation.extendUnlessScarce();
        long bytes = padded(pendingRecord);
        RecordType type = pendingRecord.record().type();
        boolean admitted = admission.admits(mirror, type, liveBytesAdded);
        if (type == RecordType.COPY) {
            staleLists.copied(mirror, admitted);
        }
        // The space of dropped mirrors and deleted snapshots counts as used until it is reclaimed,
        // so wait for that before reporting a full device.
        boolean reclaiming = housekeeping.reclaiming() && type == RecordType.WRITE;
        boolean mustWait = admitted ? awaitsCheckpoint(mirror, pendingRecord.record()) : reclaiming;
        if (bytes > tail.maxRecordBytes()) {
            refuse(
                    reply,
                    ErrorCode.INVALID,
                    "a change of " + bytes + " bytes is too large for a log segment");
        } else if ((type == RecordType.WRITE || type == RecordType.COPY)
                && compressor.throttles(mirror)) {
            parked.throttle(new QueuedRequest(mirror.row.id(), request, reply));
        } else if (mustWait) {
            parked.block(new QueuedRequest(mirror.row.id(), request, reply));
        } else if (!admitted) {
            refuseAsFull(mirror, type, reply);
        } else if (space.fits(type, bytes)) {
            if (device.version < pendingRecord.formatVersion()) {
                durability.raiseVersion(pendingRecord.formatVersion());
                parked.block(new QueuedRequest(mirror.row.id(), request, reply));
                return;
            }
            admission.appending(mirror, type, liveBytesAdded);
            long liveBefore = device.segments.liveBytes();
            appender.append(mirror, pendingRecord.record(), pendingRecord.payload());
            admission.appended(mirror, type, device.segments.liveBytes() - liveBefore);
            housekeeping.appended(bytes);
            housekeeping.examined(pendingRecord.examinedPages(mirror));
            tail.bypass().recordAppend(mirror.row.id(), pendingRecord.payload().length);
            shrinker.written(pendingRecord.payload().length);
            defragmenter.requested(pendingRecord.payload().length);
            compressor.appended(mirror, pendingRecord.record(), pendingRecord.payload().length);
            if (request instanceof StoreRequest.Append(JournalRecord record)) {
                reads.appended(mirror.row.id(), record);
            }
            appended.add(reply);
        } else if ((reclaiming || space.couldFit(type, bytes))
                && (housekeeping.mayGain() || rewritePinsSegments())) {
            parked.block(new QueuedRequest(mirror.row.id(), request, reply));
        } else {
            space.markStuck();
            refuseAsFull(mirror, type, reply);
        }
    }

    /** Returns whether the map cache is full, or the record removes pages that are being stored. */
    private boolean awaitsCheckpoint(MirrorState mirror, LogRecord record) {
        return device.cache.full()
                || (record.type() == RecordType.COPY_ZEROS
                        && checkpoint.storing()
                        && mirror.versions.hasOldPages(record.changedPages()));
    }

    private void refuseAsFull(MirrorState mirror, RecordType type, Consumer<StoreAnswer> reply) {
        admission.refused(mirror, type);
        refuse(reply, ErrorCode.NO_SPACE, "device " + device.superblock.device() + " is full");
    }

    private boolean within(MirrorState mirror, BlockRange range, Consumer<StoreAnswer> reply) {
        if (mirror.contains(range)) {
            return true;
        }
        refuse(reply, ErrorCode.INVALID, range + " is beyond the end of mirror " + mirror.row.id());
        return false;
    }

    /**
     * Returns whether the mirror can serve this range of a snapshot, and sends an error reply if it
     * cannot. Blocks that a resync has yet to copy are refused, because they may lack old versions
     * even if their current version is valid.
     */
    private boolean hasSnapshot(
            MirrorState mirror, Cut cut, BlockRange range, Consumer<StoreAnswer> reply) {
        if (present(mirror)
                && mirror.versions.cuts().contains(cut)
                && !mirror.stale.intersects(range)) {
            return true;
        }
        refuse(
                reply,
                ErrorCode.NOT_FOUND,
                "mirror %s does not have %s of snapshot %s as of %s"
                        .formatted(mirror.row.id(), range, cut.snapshot(), cut.at()));
        return false;
    }

    private boolean within(MirrorState mirror, int page, Consumer<StoreAnswer> reply) {
        return within(mirror, new BlockRange(Math.max(0, (long) page * Blocks.PER_PAGE), 1), reply);
    }

    private static void refuse(Consumer<StoreAnswer> reply, ErrorCode code, String message) {
        reply.accept(new StoreAnswer.Failed(code, message));
    }

    /** Writes the appended records, and replies to their requests. */
    void flush() {
        try {
            if (failure.isEmpty()) {
                space.keepHeadroom(device.log);
                reservation.extend();
                answerAppended();
            }
        } catch (IOException | UncheckedIOException e) {
            fail(e);
        }
    }

    /**
     * Returns whether a request waits for a sync that {@link #runBackgroundStep} will start at
     * once.
     */
    boolean awaitsSync() {
        return durability.awaited() && !busy();
    }

    /**
     * Does one step of all background work, and starts a sync if one is due. Call this after {@link
     * #flush}.
     *
     * @param mayClean false on an event loop, which must not block on the cleaner's reads
     */
    void runBackgroundStep(boolean mayClean) {
        if (failure.isPresent()) {
            return;
        }
        try {
            work.step();
            long written = tail.takeWritten();
            // Requests that wait for map memory need a checkpoint, not garbage collection.
            boolean forSpace = !device.cache.full() && !durability.raisesVersion();
            boolean waiting = compressor.awaitsSpace() || parked.blocksAll();
            housekeeping.step(written, waiting && forSpace, mayClean);
            if (mayClean) {
                rewrite();
                housekeeping.examined(coalescer.step());
                locationLoader.step();
            }
            unpark();
            answerAppended();
            written += tail.takeWritten();
            logBytes.addAndGet(written);
            device.cache.trim();
            if (mayClean) {
                device.cache.releaseUnused();
            }
            admission.publish();
            durability.start(written);
        } catch (IOException | UncheckedIOException e) {
            fail(e);
        }
    }

    private boolean rewritePinsSegments() {
        return compressor.pinsSegments() || defragmenter.pinsSegments();
    }

    private void rewrite() throws IOException {
        long bytes = compressor.step(housekeeping::mayGain) + defragmenter.step();
        if (bytes > 0) {
            housekeeping.appended(bytes);
        }
    }

    private void answerAppended() throws IOException {
        tail.flush();
        admission.publish(); // update before the replies
        appended.forEach(reply -> reply.accept(DONE));
        appended.clear();
    }

    /** Returns whether {@link #runBackgroundStep} has work even without a new request. */
    boolean busy() {
        return failure.isEmpty()
                && (housekeeping.busy()
                        || (compressor.busy() && !(compressor.awaitsSpace() && awaitsIoTask()))
                        || defragmenter.busy()
                        || coalescer.busy()
                        || locationLoader.busy()
                        || work.busy()
                        || (parked.blocksAll() && !awaitsIoTask()));
    }

    /** Returns whether there is no background work, waiting request or need for cleaning. */
    boolean isIdle() {
        return !busy() && parked.isEmpty() && mapMisses.isEmpty() && !space.isVeryShort();
    }

    /** Returns whether parked requests wait for a running sync, checkpoint or read. */
    private boolean awaitsIoTask() {
        return durability.raisesVersion()
                ? durability.running()
                : checkpoint.running()
                        || housekeeping.awaitsRead()
                        || (rewritePinsSegments() && !housekeeping.mayGain());
    }

    /** Returns whether requests are waiting for space, map memory or a table update. */
    boolean parked() {
        return !parked.isEmpty();
    }

    /** Completes an I/O task that ran without an error. */
    void end(IoTask task) {
        failure.ifPresentOrElse(task::failed, task::done);
        recordFailure();
    }

    /** Completes an I/O task that threw. This fails the device, unless a read ran out of memory. */
    void endWithError(IoTask task, Throwable cause) {
        if (cause instanceof OutOfMemoryError && task.isReadOnly() && failure.isEmpty()) {
            LOG.error(
                    "device {}: a read was aborted for lack of memory",
                    device.superblock.device(),
                    cause);
            task.failed(NO_MEMORY);
            return;
        }
        fail(cause);
        failure.ifPresent(task::failed);
        recordFailure();
    }

    /** Marks the device as failed, and fails all waiting requests. */
    void fail(Throwable cause) {
        if (failure.isPresent()) {
            return;
        }
        LOG.error("device {} failed", device.superblock.device(), cause);
        StoreAnswer.Failed failed =
                new StoreAnswer.Failed(
                        ErrorCode.IO,
                        "device " + device.superblock.device() + ": " + Reason.of(cause));
        failure = Optional.of(failed);
        appended.forEach(reply -> reply.accept(failed));
        appended.clear();
        durability.fail(failed);
        work.fail(failed);
        parked.takeAll().forEach(waiting -> waiting.reply().accept(failed));
        mapMisses.fail(failed);
        recordFailure();
    }

    /**
     * Tries to record the failure in the table, so the next start knows that writes may be lost.
     */
    private void recordFailure() {
        if (failure.isPresent() && !failureRecorded && !durability.running()) {
            failureRecorded = true;
            try {
                device.table.replace(device.table(false, true, 0).encode(), device.version);
            } catch (IOException | RuntimeException e) {
                LOG.error(
                        "device {}: cannot record its failure on disk; restart the"
                                + " machine before using the device again",
                        device.superblock.device(),
                        e);
            }
        }
    }

    /**
     * Flushes, records a clean shutdown unless the device failed, and closes. No I/O task may be
     * running.
     */
    void close() throws IOException {
        try (device) {
            if (failure.isEmpty()) {
                answerAppended();
                long length = device.log.size();
                device.log.sync();
                new SyncedMark(tail.number() - 1, length).write(device.mark);
                device.table.replace(
                        device.table(true, false, tail.number()).encode(), device.version);
            }
        }
    }
}
