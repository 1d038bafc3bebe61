package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.block.Checksum;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.log.format.LogPosition;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.CachedPage;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.EntryPage;
import io.ashlar.dataplane.store.log.state.MapIndex;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.ReferencePage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Stores the block maps as of one log position, so that recovery can start there and older segments
 * can be freed. A checkpoint runs in steps on the device thread, while writes continue.
 *
 * <p>The steps run in this order, which makes a crash safe at any point:
 *
 * <ol>
 *   <li>Append every map page that was dirty when the checkpoint began. If a new write is about to
 *       change such a page, the page is appended first.
 *   <li>Append the index parts that locate those pages.
 *   <li>Sync the log.
 *   <li>Replace the checkpoint root, the file that locates the index parts.
 *   <li>Free the segments that only the old root needed.
 * </ol>
 *
 * <p>A crash before step 4 leaves the old root and all the data that it needs.
 */
public final class Checkpoint {

    private final Device device;
    private final LogTail tail;
    private final Durability durability;

    private final List<Subject> subjects = new ArrayList<>();
    private final ArrayDeque<CachedPage> pages = new ArrayDeque<>();
    private final ArrayDeque<Part> parts = new ArrayDeque<>();
    private LogPosition position = LogPosition.START;
    private int[] live = {};
    private long[] saved = {};
    private boolean running;
    private boolean indexing;
    private boolean rooting;

    /** A mirror's state at the checkpoint position, and its maps that have yet to be stored. */
    private record Subject(MapRoot.MirrorImage image, List<BlockMap> maps) {}

    /** One part of a map's index. */
    private record Part(BlockMap map, int number) {}

    public Checkpoint(Device device, LogTail tail, Durability durability) {
        this.device = device;
        this.tail = tail;
        this.durability = durability;
    }

    public boolean running() {
        return running;
    }

    /** Returns whether pages or index parts remain to be stored. No map may be freed meanwhile. */
    public boolean storing() {
        return running && !rooting;
    }

    /** Starts a checkpoint of the current state. */
    public void begin() {
        running = true;
        position = tail.position();
        live = device.segments.liveBlocks();
        saved = device.segments.savings();
        for (MirrorState mirror : device.mirrors.values()) {
            subjects.add(new Subject(mirror.image(), List.copyOf(mirror.versions.maps())));
        }
        for (BlockMap map : device.dropped) {
            // A dropped mirror's blocks count as live until they are reclaimed, even after a crash.
            subjects.add(new Subject(MapRoot.MirrorImage.dropped(map.owner()), List.of(map)));
        }
        for (CachedPage page : device.cache.takeChanged()) {
            if (page.dirty() && !page.pending()) {
                page.pending(true);
                pages.add(page);
            }
        }
    }

    /** Stores up to {@code count} pages or index parts, and submits the root after the last one. */
    public void step(int count) throws IOException {
        int left = count;
        for (; left > 0 && !pages.isEmpty(); left--) {
            CachedPage listed = pages.remove(); // the rest of it may have been loaded since
            store(Objects.requireNonNullElse(listed.map().cached(listed.number()), listed));
        }
        if (pages.isEmpty() && !indexing) {
            indexing = true;
            for (Subject subject : subjects) {
                for (BlockMap map : subject.maps) {
                    map.index().dirtyParts().forEach(part -> parts.add(new Part(map, part)));
                }
            }
        }
        for (; left > 0 && !parts.isEmpty(); left--) {
            store(parts.remove());
        }
        if (indexing && parts.isEmpty()) {
            rooting = true;
            MapRoot root = root();
            durability.root(root, () -> finished(root));
        }
    }

    /**
     * Stores the pending pages that a record will change. Call this before appending the record.
     */
    void prepare(MirrorState mirror, LogRecord record) throws IOException {
        if (!storing()) {
            return;
        }
        LogRecord.Pages changed = record.changedPages();
        for (BlockMap map : mirror.versions.maps()) {
            for (CachedPage page : map.cached(changed.first(), changed.end())) {
                store(page);
            }
        }
    }

    private void store(CachedPage page) throws IOException {
        if (!page.pending()) {
            return; // already stored by prepare()
        }
        BlockMap map = page.map();
        switch (page) {
            case ReferencePage reference -> map.store(reference);
            case MapPage whole when !map.changesSuffice(whole) -> {
                byte[] bytes = whole.toBytes();
                int sum = Checksum.ofBlock(bytes, 0);
                long at = append(map, RecordType.MAP_PAGE, page.number(), 1, bytes, sum);
                map.storedWhole(whole, at, sum);
            }
            case EntryPage changed -> {
                byte[] changes = changed.changes();
                int sum = Checksum.of(changes, 0, changes.length);
                int count = changed.changed();
                long at = append(map, RecordType.MAP_CHANGES, page.number(), count, changes, sum);
                map.storedChanges(changed, at, sum);
            }
        }
    }

    private void store(Part part) throws IOException {
        MapIndex index = part.map.index();
        byte[] bytes = index.toBytes(part.number);
        int sum = Checksum.of(bytes, 0, bytes.length);
        int count = bytes.length / MapIndex.STORED_BYTES;
        long at = append(part.map, RecordType.MAP_INDEX, part.number, count, bytes, sum);
        index.stored(part.number, at, bytes);
    }

    /**
     * Appends a map record whose payload has the checksum {@code sum}; returns the payload's
     * offset.
     */
    private long append(
            BlockMap map, RecordType type, int number, int count, byte[] payload, int sum)
            throws IOException {
        byte[] body = LogRecord.checksumBody(sum);
        LogRecord record =
                new LogRecord(
                        type,
                        false,
                        map.owner(),
                        Position.START,
                        number,
                        count,
                        0,
                        map.layer(),
                        body);
        return tail.append(record, payload) + RecordFrame.payloadOffset(body.length);
    }

    private MapRoot root() {
        List<MapRoot.MirrorImage> images = new ArrayList<>();
        for (Subject subject : subjects) {
            images.add(
                    subject.image.with(
                            subject.maps.stream().map(map -> map.index().list()).toList()));
        }
        return new MapRoot(
                position, device.segments.uses(live, saved), images, device.segments.taggedFrom());
    }

    private void finished(MapRoot root) {
        device.segments.checkpointed(root);
        subjects.clear();
        running = false;
        indexing = false;
        rooting = false;
    }
}
