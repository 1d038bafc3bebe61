package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.read.MapPrefetch;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.LogRange;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Holds back a request whose block map pages are on disk, while another thread reads those pages
 * into the kernel's page cache. The device thread then loads them without blocking, and serves the
 * other mirrors in the meantime. Runs on the device thread.
 *
 * <p>The requests of one mirror stay in order, but their pages are read concurrently. Correctness
 * does not depend on those reads: if one fails, or the kernel evicts the page again, the request
 * loads the page itself.
 */
final class MapMissQueue {

    /** The most pages that are prefetched for one request. */
    private static final int MAX_PAGES = 64;

    private final Device device;
    private final IoTaskRunner ioTasks;
    private final Consumer<QueuedRequest> next;

    /** The waiting requests of each mirror. No queue is empty. */
    private final Map<MirrorId, ArrayDeque<Waiting>> queues = new HashMap<>();

    private static final class Waiting {
        final QueuedRequest request;
        boolean ready;

        /** What to run when the request is no longer waiting. */
        final List<Runnable> afterwards = new ArrayList<>(0);

        Waiting(QueuedRequest request) {
            this.request = request;
        }
    }

    /** The map pages from {@code first} to {@code last}, inclusive. */
    private record Pages(long first, long last) {

        static Optional<Pages> of(BlockRange range) {
            long lastBlock = range.end() - 1;
            return Optional.of(
                    new Pages(range.first() / Blocks.PER_PAGE, lastBlock / Blocks.PER_PAGE));
        }

        static Optional<Pages> of(long page) {
            return Optional.of(new Pages(page, page));
        }
    }

    /** Creates a queue that passes every request to {@code next}, at once or later. */
    MapMissQueue(Device device, IoTaskRunner ioTasks, Consumer<QueuedRequest> next) {
        this.device = device;
        this.ioTasks = ioTasks;
        this.next = next;
    }

    void submit(QueuedRequest request) {
        List<LogRange> index = collect(request, (mirror, page) -> mirror.map.indexToLoad(page));
        List<LogRange> pages = index.isEmpty() ? uncachedPages(request) : List.of();
        if (index.isEmpty() && pages.isEmpty() && !queues.containsKey(request.mirror())) {
            next.accept(request);
            return;
        }
        Waiting waiting = new Waiting(request);
        queues.computeIfAbsent(request.mirror(), _ -> new ArrayDeque<>()).add(waiting);
        if (index.isEmpty()) {
            prefetch(pages, () -> release(waiting));
        } else {
            prefetch(index, () -> indexIsCached(waiting));
        }
    }

    /** The index tells where the pages are, so they are prefetched in a second step. */
    private void indexIsCached(Waiting waiting) {
        prefetch(uncachedPages(waiting.request), () -> release(waiting));
    }

    private List<LogRange> uncachedPages(QueuedRequest request) {
        if (request.request()
                instanceof
                StoreRequest.Append(JournalRecord.Write(_, Change.Data(BlockRange range, _), _))) {
            return collect(
                    request, (mirror, page) -> mirror.versions.uncachedRangesToWrite(page, range));
        }
        return collect(request, (mirror, page) -> mirror.map.uncachedRanges(page));
    }

    /** Finds the log ranges that loading one page of a mirror would read. */
    private interface Lookup {
        List<LogRange> ranges(MirrorState mirror, int page);
    }

    private List<LogRange> collect(QueuedRequest request, Lookup lookup) {
        try {
            device.cache.installOffered();
            return rangesOf(request, lookup);
        } catch (UncheckedIOException | OutOfMemoryError e) {
            return List.of(); // the request loads its pages itself, and handles the error
        }
    }

    private List<LogRange> rangesOf(QueuedRequest request, Lookup lookup) {
        MirrorState mirror = device.mirrors.get(request.mirror());
        Optional<Pages> used = pagesOf(request.request());
        if (device.cached == null || mirror == null || used.isEmpty()) {
            return List.of();
        }
        // The request has not been validated yet.
        long first = Math.max(0, used.get().first());
        long end = Math.min(used.get().last() + 1, Math.min(first + MAX_PAGES, mirror.map.pages()));
        List<LogRange> ranges = new ArrayList<>(0);
        for (long page = first; page < end; page++) {
            ranges.addAll(lookup.ranges(mirror, (int) page));
        }
        return List.copyOf(ranges);
    }

    private static Optional<Pages> pagesOf(StoreRequest request) {
        return switch (request) {
            case StoreRequest.Append append -> pagesOf(append.record());
            case StoreRequest.Read read -> Pages.of(read.range());
            case StoreRequest.ReadAsOf read -> Pages.of(read.range());
            case StoreRequest.ListRuns(RunQuery query) when query.after().isEmpty() ->
                    Pages.of(query.range());
            case StoreRequest.ReadImage image -> Pages.of(image.page());
            case StoreRequest.Verify verify -> Pages.of(verify.page());
            default -> Optional.empty();
        };
    }

    private static Optional<Pages> pagesOf(JournalRecord record) {
        return switch (record) {
            case JournalRecord.Write write ->
                    write.change() instanceof Change.Snapshot
                            ? Optional.empty()
                            : Pages.of(write.change().range());
            case JournalRecord.CopyPage copy -> Pages.of(copy.image().page());
            case JournalRecord.CopyZeros copy -> Pages.of(copy.run().range());
            case JournalRecord.Repair repair -> Pages.of(repair.block() / Blocks.PER_PAGE);
            case JournalRecord.ResyncStart _ -> Optional.empty();
        };
    }

    private void prefetch(List<LogRange> ranges, Runnable then) {
        MapPrefetch.start(device, ioTasks, ranges, then);
    }

    private void release(Waiting waiting) {
        waiting.ready = true;
        MirrorId mirror = waiting.request.mirror();
        // Processing a request can fail the device, which removes all queues.
        for (ArrayDeque<Waiting> queue = queues.get(mirror);
                queue != null && queue.getFirst().ready;
                queue = queues.get(mirror)) {
            Waiting first = queue.remove();
            if (queue.isEmpty()) {
                queues.remove(mirror);
            }
            next.accept(first.request);
            first.afterwards.forEach(Runnable::run);
        }
    }

    boolean isEmpty() {
        return queues.isEmpty();
    }

    /** Runs an action as soon as all requests that are waiting now have left the queue. */
    void afterWaiting(Runnable action) {
        AtomicInteger left = new AtomicInteger(queues.size() + 1);
        Runnable countDown =
                () -> {
                    if (left.decrementAndGet() == 0) {
                        action.run();
                    }
                };
        queues.values().forEach(queue -> queue.getLast().afterwards.add(countDown));
        countDown.run();
    }

    /** Answers all waiting requests with a failure. */
    void fail(StoreAnswer.Failed failure) {
        List<Waiting> all = queues.values().stream().flatMap(ArrayDeque::stream).toList();
        queues.clear();
        for (Waiting waiting : all) {
            waiting.request.reply().accept(failure);
            waiting.afterwards.forEach(Runnable::run);
        }
    }
}
