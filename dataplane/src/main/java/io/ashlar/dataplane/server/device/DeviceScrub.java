package io.ashlar.dataplane.server.device;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.server.control.PeriodicTasks;
import io.ashlar.dataplane.server.device.BadPagesFile.MirrorPage;
import io.ashlar.dataplane.server.device.ScrubFile.Progress;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.dataplane.store.log.ScrubPage;
import io.ashlar.dataplane.store.log.state.DamageListener;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs one device: reads all its data from disk, mirror by mirror and page by page, at a limited
 * rate (protocol.md, guarantee P10). A block that fails its checksum is reported to the volume's
 * coordinator repeatedly, until the block is repaired or deleted. So is a block that a read found
 * damaged, even if the rate is 0. Runs on one thread.
 */
public final class DeviceScrub {

    /**
     * The schedule of a scrub.
     *
     * @param enabled false if only the pages are read in which a client has found damage
     * @param pause the time between two rounds
     */
    public record Settings(boolean enabled, long bytesPerSecond, Duration pause) {}

    /** The interval between two steps. */
    public static final Duration STEP = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(DeviceScrub.class);
    private static final int MAX_KNOWN_BAD = DamageListener.MAX_PAGES;
    private static final int MAX_LOGGED_PAGES = 256;
    private static final int STEPS_BETWEEN_CHECKS = 8;
    private static final int STEPS_BETWEEN_SAVES = 40;
    private static final long TIMEOUT_SECONDS = 30;

    private static final long PAGE_BYTES = (long) Blocks.PER_PAGE << Blocks.SHIFT;

    /** The bytes charged to the rate limit for a map page without data. */
    private static final long HOLE_COST = 1 << 10;

    private final LogStore store;
    private final ScrubFile file;
    private final BadPagesFile badPages;
    private final boolean enabled;
    private final long bytesPerStep;
    private final long pauseMillis;
    private final ScrubReports reports;
    private final ScrubMetrics metrics;
    private final LinkedHashSet<PageRef> knownBad = new LinkedHashSet<>();
    private final Set<MirrorPage> suspected = Collections.synchronizedSet(new LinkedHashSet<>());
    private volatile boolean idle;
    private Progress progress;
    private long steps;
    private boolean logged;

    private record PageRef(MirrorId mirror, VolumeId volume, int page) {}

    /** The result of verifying one page. */
    private record Verdict(long bytes, int bad) {

        long cost() {
            return Math.max(bytes, HOLE_COST);
        }
    }

    public DeviceScrub(
            LogStore store,
            ScrubFile file,
            BadPagesFile badPages,
            Settings settings,
            ScrubReports reports,
            ScrubMetrics metrics) {
        this.store = store;
        this.file = file;
        this.badPages = badPages;
        suspected.addAll(badPages.read());
        this.enabled = settings.enabled();
        this.bytesPerStep = Math.max(1, settings.bytesPerSecond() * STEP.toMillis() / 1000);
        this.pauseMillis = settings.pause().toMillis();
        this.reports = reports;
        this.metrics = metrics;
        this.progress = file.read(System.currentTimeMillis());
        metrics.lastRound(enabled ? progress.ended() : 0);
    }

    /**
     * Has a later step verify a page. Returns true if the steps have paused for lack of work.
     * Thread-safe.
     */
    public boolean suspect(MirrorId mirror, int page) {
        if (suspected.size() < MAX_KNOWN_BAD) {
            suspected.add(new MirrorPage(mirror, page));
        }
        return idle;
    }

    /** Verifies pages until this step's byte budget is used up. */
    public void step() {
        if (store.failure().isPresent()) {
            return;
        }
        steps++;
        // A client that keeps reading bad blocks must not stop the round.
        long left = bytesPerStep - Math.min(checkSuspected(), bytesPerStep / 2);
        if (steps % STEPS_BETWEEN_CHECKS == 0) {
            left -= checkKnown(left);
        }
        badPages.write(
                Stream.concat(
                                knownBad.stream().map(ref -> new MirrorPage(ref.mirror, ref.page)),
                                List.copyOf(suspected).stream())
                        .collect(Collectors.toSet()));
        if (pausedFor(Duration.ZERO)) {
            return;
        }
        while (left > 0) {
            Optional<Optional<ScrubPage>> answer =
                    await(reply -> store.nextToScrub(progress.mirror(), progress.page(), reply));
            if (answer.isEmpty() || store.failure().isPresent()) {
                return; // a disk that hangs or fails must not end the round
            }
            if (answer.get().isEmpty()) {
                endRound();
                return;
            }
            left -= advance(answer.get().get());
        }
        if (steps % STEPS_BETWEEN_SAVES == 0) {
            file.write(progress);
        }
    }

    /** Returns whether a step may have work within {@link PeriodicTasks#IDLE_INTERVAL}. */
    public boolean hasWork() {
        idle = knownBad.isEmpty() && pausedFor(PeriodicTasks.IDLE_INTERVAL);
        return !idle || !suspected.isEmpty();
    }

    private boolean pausedFor(Duration more) {
        long since = System.currentTimeMillis() - progress.ended();
        // A negative time means that the clock was set back.
        return !enabled || (since >= 0 && since + more.toMillis() < pauseMillis);
    }

    /** Returns the device's reply to a query; empty after a timeout. */
    private static <T> Optional<T> await(Consumer<Consumer<T>> query) {
        CompletableFuture<Optional<T>> answer = new CompletableFuture<>();
        query.accept(found -> answer.complete(Optional.of(found)));
        return answer.completeOnTimeout(Optional.empty(), TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    /** Verifies a page, moves the position past it, and returns the cost in bytes. */
    private long advance(ScrubPage next) {
        Verdict verdict = examine(next.mirror(), next.label(), next.page());
        move(next.mirror().value(), next.page() + 1, verdict.bytes, verdict.bad);
        return verdict.cost();
    }

    /** Verifies the suspected pages. Returns the cost in bytes. */
    private long checkSuspected() {
        if (suspected.isEmpty()) {
            return 0;
        }
        long cost = 0;
        List<StoredMirror> mirrors = await(store::mirrors).orElse(List.of());
        for (MirrorPage next : List.copyOf(suspected)) {
            if (cost >= bytesPerStep) {
                break;
            }
            suspected.remove(next);
            for (StoredMirror mirror : mirrors) {
                if (mirror.id().equals(next.mirror())) {
                    PageRef ref = new PageRef(mirror.id(), mirror.label().volume(), next.page());
                    cost +=
                            knownBad.contains(ref)
                                    ? refresh(ref)
                                    : examine(mirror.id(), mirror.label(), ref.page).cost();
                }
            }
        }
        return cost;
    }

    /**
     * Verifies a known bad page without reporting it, because the reads of a repair would make it
     * suspected again. Returns the cost in bytes.
     */
    private long refresh(PageRef ref) {
        if (ask(ref.mirror, new StoreRequest.Verify(ref.page)) instanceof StoreAnswer.Verified) {
            knownBad.remove(ref);
        }
        metrics.read(PAGE_BYTES);
        return PAGE_BYTES;
    }

    /** Verifies a page, and counts, logs and remembers its bad blocks. */
    private Verdict examine(MirrorId mirror, MirrorLabel label, int page) {
        PageRef ref = new PageRef(mirror, label.volume(), page);
        Verdict verdict = verify(ref);
        if (verdict.bad > 0
                && knownBad.size() < MAX_KNOWN_BAD
                && knownBad.add(ref)
                && knownBad.size() <= MAX_LOGGED_PAGES) {
            LOG.warn(
                    "device {}: scrub found {} bad blocks of mirror {} of volume {} in page {}",
                    store.device(),
                    verdict.bad,
                    mirror,
                    label.volumeName(),
                    page);
        }
        metrics.bad(verdict.bad);
        return verdict;
    }

    /** Reads a page and reports its bad blocks. */
    private Verdict verify(PageRef ref) {
        return switch (ask(ref.mirror, new StoreRequest.Verify(ref.page))) {
            case StoreAnswer.Verified(long bytes) -> verdict(bytes, 0);
            case StoreAnswer.Corrupt found -> {
                reports.bad(ref.mirror, ref.volume, found);
                yield verdict(PAGE_BYTES, found.bad().length);
            }
            default -> verdict(0, 0); // the mirror was dropped, or the device failed
        };
    }

    private Verdict verdict(long bytes, int bad) {
        metrics.read(bytes);
        return new Verdict(bytes, bad);
    }

    private void move(long mirror, int page, long bytes, int bad) {
        progress =
                new Progress(
                        mirror,
                        page,
                        progress.bytes() + bytes,
                        progress.bad() + bad,
                        progress.started(),
                        progress.ended());
    }

    private StoreAnswer ask(MirrorId mirror, StoreRequest request) {
        CompletableFuture<StoreAnswer> answer = new CompletableFuture<>();
        store.submit(mirror, request, answer::complete);
        return answer.join();
    }

    /**
     * Rechecks known bad pages in round-robin order, reporting those that are still bad and
     * forgetting the others. Returns the cost in bytes.
     */
    private long checkKnown(long budget) {
        long cost = 0;
        for (PageRef ref : List.copyOf(knownBad)) {
            if (cost < budget) {
                knownBad.remove(ref);
                Verdict verdict = verify(ref);
                cost += verdict.cost();
                if (verdict.bad > 0) {
                    knownBad.add(ref);
                }
            }
        }
        return cost;
    }

    private void endRound() {
        long now = System.currentTimeMillis();
        metrics.round(now);
        if (progress.bytes() > 0 || !logged) {
            logged = true;
            LOG.info(
                    "device {}: scrubbed {} in {} s, {} bad blocks",
                    store.device(),
                    new ByteSize(progress.bytes()),
                    (now - progress.started()) / 1000,
                    progress.bad());
        }
        progress = Progress.begin(now + pauseMillis, now);
        file.write(progress);
    }
}
