package io.ashlar.dataplane.lease;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.coordinator.RunSource;
import io.ashlar.dataplane.coordinator.ZeroBlocks;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.source.SourceConnection;
import io.ashlar.dataplane.source.SourceReply;
import io.ashlar.dataplane.source.SourceRequest;
import io.ashlar.dataplane.volume.Reply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * An origin outside the cluster, which a runner reads for this coordinator. Requests wait while no
 * runner is connected or the source is unavailable, and fail only if it is damaged. Runs on the
 * volume's loop.
 */
final class ExternalOrigin implements OriginSource {

    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    /** Receives the blocks that were fetched for a client, as the volume stores them. */
    interface Fetched {
        void store(long first, Payload blocks);
    }

    private record Pending(SourceRequest request, Consumer<SourceReply> done, Reply<?> reply) {}

    private final BlockCipher cipher;
    private final long volumeBlocks;
    private final LongSupplier clock;
    private final Fetched fetched;

    private final Deque<Pending> waiting = new ArrayDeque<>();

    /** The requests that have failed, and are sent again at {@link #retriesAt}. */
    private final List<Pending> failed = new ArrayList<>();

    private Optional<SourceConnection> connection = Optional.empty();
    private int inFlight;
    private long retriesAt;
    private boolean closed;
    private boolean checked;

    /** When the background copy sent the request for which it waits. */
    private OptionalLong copyWaitsSince = OptionalLong.empty();

    ExternalOrigin(BlockCipher cipher, long sizeBytes, LongSupplier clock, Fetched fetched) {
        this.cipher = cipher;
        this.volumeBlocks = Blocks.covering(sizeBytes);
        this.clock = clock;
        this.fetched = fetched;
    }

    /** Takes a connection in place of the current one, whose runner may hang. */
    void connected(SourceConnection next) {
        if (closed) {
            next.close();
            return;
        }
        Optional<SourceConnection> previous = connection;
        connection = Optional.of(next);
        previous.ifPresent(SourceConnection::close);
        retry();
    }

    /** Whether the background copy waits for its turn or its source, and so needs no bandwidth. */
    boolean copyWaits() {
        return connection.filter(SourceConnection::isOpen).isEmpty()
                || copyWaitsSince.stream()
                        .anyMatch(since -> clock.getAsLong() - since > RETRY_NANOS);
    }

    void tick() {
        if (!failed.isEmpty() && clock.getAsLong() - retriesAt >= 0) {
            retry();
        }
    }

    private void retry() {
        failed.reversed().forEach(waiting::addFirst);
        failed.clear();
        sendWaiting();
    }

    @Override
    public void read(long first, int count, Reply<Payload> reply) {
        SourceRequest request = new SourceRequest(SourceRequest.Kind.READ, first, count);
        submit(request, answer -> arrived(request, (SourceReply.Data) answer, reply), reply);
    }

    /**
     * Stores what has arrived within the pages of the request. Another page may be in an extent
     * whose changed blocks are not known yet.
     */
    private void arrived(SourceRequest request, SourceReply.Data data, Reply<Payload> reply) {
        long first = request.first();
        long from = Math.max(data.first(), first - first % Blocks.PER_PAGE);
        long pagesEnd = Math.ceilDiv(first + request.count(), Blocks.PER_PAGE) * Blocks.PER_PAGE;
        long to = Math.min(data.first() + data.blocks().blocks(), Math.min(pagesEnd, volumeBlocks));
        Payload blocks = sealed(data, from, (int) (to - from));
        fetched.store(from, blocks);
        reply.done(blocks.slice((int) (first - from), request.count()));
    }

    @Override
    public void readInBackground(long first, int count, Reply<Payload> reply) {
        copyWaitsSince = OptionalLong.of(clock.getAsLong());
        submit(
                new SourceRequest(SourceRequest.Kind.COPY, first, count),
                answer -> reply.done(sealed((SourceReply.Data) answer, first, count)),
                reply);
    }

    private Payload sealed(SourceReply.Data data, long first, int count) {
        return ZeroBlocks.sealed(
                cipher, first, data.blocks().slice((int) (first - data.first()), count));
    }

    @Override
    public void survey(long first, int count, Reply<byte[]> reply) {
        RunSource.kinds(this::runs, first, count, reply);
    }

    @Override
    public void runs(long first, int count, Reply<BlockRuns> reply) {
        submit(
                new SourceRequest(SourceRequest.Kind.STATUS, first, count),
                answer -> reply.done(((SourceReply.Status) answer).runs()),
                reply);
    }

    /**
     * Runs an action once the runner has confirmed that the source is unchanged at the end of the
     * copy.
     */
    void afterLastCheck(Runnable action) {
        if (checked) {
            action.run();
            return;
        }
        submit(
                new SourceRequest(SourceRequest.Kind.CHECK, 0, 1),
                _ -> {
                    checked = true;
                    action.run();
                },
                Reply.of(
                        _ -> {},
                        (_, _) -> action.run())); // only a backup reports damage, and it cannot
        // change
    }

    private void submit(SourceRequest request, Consumer<SourceReply> done, Reply<?> reply) {
        waiting.add(new Pending(request, done, reply));
        sendWaiting();
    }

    private void sendWaiting() {
        while (!waiting.isEmpty()
                && inFlight < SourceRequest.MAX_IN_FLIGHT
                && connection.filter(SourceConnection::isOpen).isPresent()) {
            Pending next = waiting.remove();
            inFlight++;
            connection.orElseThrow().send(next.request, answer -> answered(next, answer));
        }
    }

    private void answered(Pending pending, SourceReply answer) {
        inFlight--;
        if (closed) {
            return;
        }
        if (answers(pending.request, answer)) {
            ended(pending);
            pending.done.accept(answer);
        } else if (answer instanceof SourceReply.Failed(ErrorCode code, String message)
                && code == ErrorCode.CORRUPT) {
            ended(pending);
            pending.reply.failed(code, message);
        } else {
            if (failed.isEmpty()) {
                retriesAt = clock.getAsLong() + RETRY_NANOS;
            }
            failed.add(pending);
        }
        sendWaiting();
    }

    private void ended(Pending pending) {
        if (pending.request.kind() == SourceRequest.Kind.COPY) {
            copyWaitsSince = OptionalLong.empty();
        }
    }

    /** Whether a reply has what was requested, and was not damaged on its way. */
    private static boolean answers(SourceRequest request, SourceReply answer) {
        boolean status =
                request.kind() == SourceRequest.Kind.STATUS
                        || request.kind() == SourceRequest.Kind.CHECK;
        return switch (answer) {
            case SourceReply.Data(long first, Payload blocks) ->
                    !status
                            && first <= request.first()
                            && first + blocks.blocks() >= request.first() + request.count()
                            && blocks.firstCorrupt() < 0;
            case SourceReply.Status(BlockRuns runs) -> status && runs.blocks() <= request.count();
            case SourceReply.Failed _ -> false;
        };
    }

    @Override
    public boolean found() {
        return true;
    }

    @Override
    public boolean toCopy() {
        return true;
    }

    @Override
    public void close() {
        closed = true;
        waiting.clear();
        failed.clear();
        connection.ifPresent(SourceConnection::close);
    }
}
