package io.ashlar.ops.runner;

import io.ashlar.common.block.Payload;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import io.ashlar.dataplane.nbd.protocol.SourceOffer;
import io.ashlar.dataplane.source.SourceReply;
import io.ashlar.dataplane.source.SourceRequest;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.ops.attach.CoordinatorLink;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.backup.OpenSource;
import io.ashlar.ops.backup.VolumeSources;
import io.ashlar.ops.backup.store.FrameCache;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.source.CopySchedule;
import io.ashlar.ops.source.SourceActivity;
import io.ashlar.ops.source.SourceImage;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one external source to its volume's coordinator, until it is cancelled. It opens the
 * source again after a failure, and follows the lease. One thread calls {@link #run}, and each
 * request has a virtual thread.
 */
final class SourceJob extends SourceTask {
    private static final Logger LOG = LoggerFactory.getLogger(SourceJob.class);

    /** A change of the coordinator usually takes less, so it is not reported as a failure. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration CONNECT_INTERVAL = Duration.ofMillis(200);
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    /** What the jobs of one runner share. */
    record Context(
            ClusterAccess cluster,
            NbdConnector connector,
            FrameCache cache,
            CopySchedule schedule) {}

    private final Context context;
    private final SourceOffer offer;
    private final SourceActivity activity;
    private final CopySchedule.Share share;
    private final Backoff backoff = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(5));
    private volatile SourceStatus status;
    private volatile Optional<CoordinatorLink> link = Optional.empty();
    private volatile Optional<StorageException> sourceFailure = Optional.empty();
    private volatile long linkEpoch;
    private volatile long checkedAt;
    private String logged = "";

    SourceJob(SourceStatus status, Context context) {
        super(context.cluster, status);
        this.context = context;
        this.status = status;
        this.offer =
                new SourceOffer(status.row().volume(), status.row().claim().orElseThrow().token());
        this.activity = new SourceActivity(status.row(), status.extentBytes(), System::nanoTime);
        this.share = context.schedule.newShare();
    }

    @Override
    SourceProgress update(SourceStatus now) {
        if (now.epoch() > linkEpoch) {
            link.ifPresent(CoordinatorLink::abort); // the previous coordinator may be frozen
        }
        status = now;
        share.tick();
        return activity.progress();
    }

    @Override
    protected Boolean run() throws InterruptedException {
        try (share) {
            while (!isCancelled()) {
                try (OpenSource source = open()) {
                    serve(source);
                } catch (RuntimeException | OutOfMemoryError e) { // another runner may succeed
                    if (activity.progress().failure().isEmpty()) {
                        backoff.reset();
                    }
                    failed(String.valueOf(asFailure(e).getMessage()));
                    Thread.sleep(backoff.next());
                }
            }
            return true;
        }
    }

    private OpenSource open() {
        sourceFailure = Optional.empty();
        checkedAt = System.nanoTime();
        activity.began();
        try {
            return OpenSource.open(
                    context.cluster,
                    status.row().with(activity.progress()),
                    VolumeSources.holdOwner(status.volumeName()),
                    context.cache,
                    warning ->
                            LOG.warn("the source of volume {}: {}", status.volumeName(), warning));
        } finally {
            activity.ended();
        }
    }

    private void failed(String reason) {
        if (!isCancelled() && !reason.equals(logged)) {
            logged = reason;
            LOG.warn("cannot serve the source of volume {}: {}", status.volumeName(), reason);
        }
        activity.failed(reason);
        wake();
    }

    /** Serves one coordinator after another, until the source fails. */
    private void serve(OpenSource source) throws InterruptedException {
        long servedAt = System.nanoTime();
        while (!isCancelled()) {
            try (CoordinatorLink connected = connect()) {
                activity.connected();
                wake();
                answerAll(connected, source);
                servedAt = System.nanoTime();
            } catch (StorageException e) {
                if (System.nanoTime() - servedAt > CONNECT_TIMEOUT.toNanos()) {
                    failed("cannot reach the volume's coordinator: " + e.getMessage());
                }
            }
            if (sourceFailure.isPresent()) {
                throw sourceFailure.get();
            }
            Thread.sleep(CONNECT_INTERVAL);
        }
    }

    private CoordinatorLink connect() {
        SourceStatus now = status;
        HostPort server =
                now.coordinator()
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.UNAVAILABLE, "no server holds its lease"));
        CoordinatorLink connected = CoordinatorLink.open(context.connector, server, offer);
        linkEpoch = now.epoch();
        link = Optional.of(connected);
        return connected;
    }

    /** Returns when the connection has ended. */
    private void answerAll(CoordinatorLink from, OpenSource source) {
        try {
            while (!isCancelled()) {
                CoordinatorLink.Received next = from.receive();
                Thread.startVirtualThread(() -> handle(from, source, next));
            }
        } catch (StorageException e) {
            LOG.debug(
                    "the connection to the coordinator of volume {} has ended",
                    status.volumeName(),
                    e);
        } finally {
            link = Optional.empty();
        }
    }

    /** Ends the connection if the source fails, so that the coordinator repeats its requests. */
    private void handle(CoordinatorLink from, OpenSource source, CoordinatorLink.Received next) {
        Runnable answer =
                () -> {
                    if (link.filter(from::equals).isPresent()) {
                        from.reply(next.id(), answer(source, next.request()));
                    }
                };
        try {
            switch (next.request().kind()) {
                case PING -> checkIfDue(source);
                case READ -> share.forClient(next.request().count(), answer);
                case COPY -> share.forCopy(answer);
                case STATUS, CHECK -> answer.run();
            }
        } catch (InterruptedException | RuntimeException | OutOfMemoryError e) {
            if (link.filter(from::equals).isPresent()) {
                activity.readFailed();
                sourceFailure = Optional.of(asFailure(e));
                from.abort();
            }
        }
    }

    private static StorageException asFailure(Throwable cause) {
        return cause instanceof StorageException failure
                ? failure
                : new StorageException(ErrorCode.UNAVAILABLE, Reason.of(cause), cause);
    }

    private void checkIfDue(OpenSource source) {
        long now = System.nanoTime();
        if (now - checkedAt > CHECK_INTERVAL.toNanos()) {
            checkedAt = now;
            source.check(activity.progress().samples());
        }
    }

    private SourceReply answer(OpenSource source, SourceRequest request) {
        activity.began();
        try {
            return fetch(source, request.kind(), request.first(), request.count());
        } catch (StorageException e) {
            if (e.code() != ErrorCode.CORRUPT) {
                throw e;
            }
            LOG.warn(
                    "the source of volume {} is damaged at block {}: {}",
                    status.volumeName(),
                    request.first(),
                    e.getMessage());
            return new SourceReply.Failed(
                    e.code(), "the volume's source is damaged, see the log of its runner");
        } finally {
            activity.ended();
        }
    }

    private SourceReply fetch(OpenSource source, SourceRequest.Kind kind, long first, int count) {
        SourceImage image = source.image();
        if (kind == SourceRequest.Kind.READ) {
            SourceImage.Range range = image.read(first, count);
            activity.read();
            return new SourceReply.Data(range.first(), range.blocks());
        }
        if (kind == SourceRequest.Kind.COPY) {
            Payload blocks = image.readInOrder(first, count);
            activity.copied(first, blocks);
            return new SourceReply.Data(first, blocks);
        }
        if (kind == SourceRequest.Kind.CHECK) {
            activity.copyEnded();
            source.check(activity.progress().samples());
        }
        return new SourceReply.Status(image.status(first, count));
    }

    @Override
    protected void onCancel() {
        link.ifPresent(CoordinatorLink::abort);
    }
}
