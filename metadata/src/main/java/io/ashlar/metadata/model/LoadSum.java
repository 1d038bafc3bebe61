package io.ashlar.metadata.model;

import java.util.Optional;

/**
 * The client I/O and the space of a server or a volume. The numbers are sums of samples, each a
 * rate per second.
 *
 * @param waitMicros the latency of each sample, multiplied by its reads and writes
 * @param space the latest that was known
 */
public record LoadSum(
        long reads,
        long writes,
        long readBytes,
        long writtenBytes,
        long waitMicros,
        Optional<Space> space) {

    public static final LoadSum IDLE = new LoadSum(0, 0, 0, 0, 0, Optional.empty());

    /** What the devices hold and can hold; for a volume, its data and its size. */
    public record Space(long usedBytes, long usableBytes) {
        public Space plus(Space other) {
            return new Space(usedBytes + other.usedBytes, usableBytes + other.usableBytes);
        }
    }

    /** Returns one sample. */
    public static LoadSum of(ServerReport.VolumeUse use) {
        return new LoadSum(
                use.reads(),
                use.writes(),
                use.readBytes(),
                use.writtenBytes(),
                use.waitMicros() * (use.reads() + use.writes()),
                Optional.empty());
    }

    public long requests() {
        return reads + writes;
    }

    /** Adds later samples. */
    public LoadSum plus(LoadSum later) {
        return new LoadSum(
                reads + later.reads,
                writes + later.writes,
                readBytes + later.readBytes,
                writtenBytes + later.writtenBytes,
                waitMicros + later.waitMicros,
                later.space.or(() -> space));
    }

    public LoadSum with(Optional<Space> known) {
        return new LoadSum(reads, writes, readBytes, writtenBytes, waitMicros, known);
    }
}
