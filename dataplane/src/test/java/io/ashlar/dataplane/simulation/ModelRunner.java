package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.source.SourceConnection;
import io.ashlar.dataplane.source.SourceReply;
import io.ashlar.dataplane.source.SourceRequest;
import io.ashlar.dataplane.volume.SourceUser;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A simulated runner's connection to one coordinator, for a source whose units all have one stamp.
 * During the faults the source is away, slow or damaged, replies are corrupted, and the runner is
 * killed or frozen until another one connects.
 */
final class ModelRunner implements SourceConnection {

    /** Lower seeds have no external sources, so that the stored seeds keep their runs. */
    private static final long FIRST_SEED = 5000;

    private static final int PIECE_BLOCKS = 64;

    private final CoordinatorEpoch epoch;
    private final SourceUser user;
    private final World world;
    private final SeededRandom rng;
    private final Map<Object, Consumer<SourceReply>> inFlight = new LinkedHashMap<>();
    private boolean open = true;
    private boolean frozen;

    private ModelRunner(CoordinatorEpoch epoch, SourceUser user) {
        this.epoch = epoch;
        this.user = user;
        this.world = epoch.world();
        this.rng = world.rng();
    }

    /** Whether a run's clones have an external source instead of a parent snapshot. */
    static boolean happenIn(long seed) {
        return seed >= FIRST_SEED && seed % 2 == 1;
    }

    /** Connects to a coordinator after a while. */
    static void connectLater(CoordinatorEpoch epoch, SourceUser user) {
        long longest = epoch.world().calm() ? Nanos.millis(5) : Nanos.millis(400);
        epoch.process()
                .after(
                        epoch.world().rng().skewed(Nanos.millis(1), longest),
                        () -> {
                            if (!epoch.over()) {
                                user.connected(
                                        epoch.world()
                                                .injector()
                                                .source(new ModelRunner(epoch, user)));
                            }
                        });
    }

    CoordinatorEpoch epoch() {
        return epoch;
    }

    @Override
    public void send(SourceRequest request, Consumer<SourceReply> reply) {
        Object key = new Object();
        inFlight.put(key, reply);
        long longest = hasFault(10) ? Nanos.millis(500) : Nanos.millis(3);
        epoch.process().after(rng.skewed(Nanos.micros(50), longest), () -> answer(key, request));
    }

    private boolean hasFault(int oneIn) {
        return !world.calm() && rng.oneIn(oneIn);
    }

    private void answer(Object key, SourceRequest request) {
        if (frozen || !open) {
            return;
        }
        if (hasFault(40)) {
            frozen = true;
            if (rng.oneIn(2)) {
                close();
            }
            connectLater(epoch, user);
            return;
        }
        Objects.requireNonNull(inFlight.remove(key)).accept(replyTo(request));
    }

    private SourceReply replyTo(SourceRequest request) {
        if (hasFault(30)) {
            return new SourceReply.Failed(ErrorCode.UNAVAILABLE, "the source is away");
        }
        if (request.kind() == SourceRequest.Kind.STATUS
                || request.kind() == SourceRequest.Kind.CHECK) {
            return new SourceReply.Status(
                    BlockRuns.of(PageImage.DATA, (int) rng.between(1, request.count())));
        }
        if (request.kind() == SourceRequest.Kind.READ && hasFault(30)) {
            return new SourceReply.Failed(ErrorCode.CORRUPT, "the source is damaged");
        }
        long before = Math.min(request.first(), rng.between(0, PIECE_BLOCKS));
        int count = (int) (before + request.count() + rng.between(0, PIECE_BLOCKS));
        Payload blocks =
                Payload.of(Content.data(Content.INHERITED, count * Content.UNITS_PER_BLOCK));
        if (hasFault(40)) {
            Arrays.fill(blocks.bytes(), (byte) 0); // on its way, after the checksums
        }
        return new SourceReply.Data(request.first() - before, blocks);
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public void close() {
        open = false;
        List<Consumer<SourceReply>> unanswered = List.copyOf(inFlight.values());
        inFlight.clear();
        unanswered.forEach(
                reply -> reply.accept(new SourceReply.Failed(ErrorCode.UNAVAILABLE, "closed")));
    }
}
