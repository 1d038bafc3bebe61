package io.ashlar.dataplane.nvme;

import io.ashlar.dataplane.front.RequestMetrics;
import io.ashlar.dataplane.nvme.protocol.Completion;
import io.ashlar.dataplane.nvme.protocol.IoCommands;
import io.ashlar.dataplane.nvme.protocol.IoRequest;
import io.ashlar.dataplane.nvme.protocol.Status;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * One command of an I/O queue, from its arrival until its completion. It translates the command
 * into requests to the volume. Runs on the volume's loop.
 */
final class IoCommand {

    private static final byte[] NO_DATA = {};

    private final int id;
    private final IoRequest request;
    private byte[] data;
    private long startNanos;

    IoCommand(int id, IoRequest request, byte[] inCapsule) {
        this.id = id;
        this.request = request;
        this.data = request instanceof IoRequest.Answered ? NO_DATA : inCapsule;
    }

    int id() {
        return id;
    }

    IoRequest request() {
        return request;
    }

    /** Returns the bytes of data that the command holds now. */
    int heldBytes() {
        return data.length;
    }

    /** Returns the most memory that the command can hold. */
    long cost() {
        return request instanceof IoRequest.Deallocate deallocate
                ? deallocate.dataBytes()
                : dataBytes();
    }

    /** Returns the length of a read or write, and otherwise 0. */
    long dataBytes() {
        return switch (request) {
            case IoRequest.Read read -> read.range().length();
            case IoRequest.Write write -> write.range().length();
            case IoRequest.Zero _,
                    IoRequest.Deallocate _,
                    IoRequest.Flush _,
                    IoRequest.Answered _ ->
                    0;
        };
    }

    /** Returns whether the host still has to send the command's data. */
    boolean lacksData() {
        return data.length < cost() && !(request instanceof IoRequest.Read);
    }

    /** Allocates the array for the data that the host still has to send. */
    byte[] allocateData() {
        data = new byte[(int) cost()];
        return data;
    }

    long startNanos() {
        return startNanos;
    }

    /** Returns how the metrics count the command, which must be one for the volume. */
    RequestMetrics.Kind kind(NvmeMetrics metrics) {
        return switch (request) {
            case IoRequest.Read _ -> metrics.read();
            case IoRequest.Write _ -> metrics.write();
            case IoRequest.Zero _ -> metrics.zero();
            case IoRequest.Deallocate _ -> metrics.deallocate();
            case IoRequest.Flush _ -> metrics.flush();
            case IoRequest.Answered _ -> throw new IllegalStateException("it is not submitted");
        };
    }

    /** Executes the command. {@code done} runs at most once. */
    void submit(
            AttachedVolume volume, IoCommands parser, long nowNanos, Consumer<Completion> done) {
        startNanos = nowNanos;
        List<IoRequest.Range> ranges = ranges(parser);
        if (fit(ranges, volume)) {
            execute(volume, ranges, done);
            return;
        }
        // The host may have learned of a growth on another path. A read is answered only on a
        // current route, which also has the current size.
        Consumer<byte[]> checkAgain =
                _ -> {
                    if (fit(ranges, volume)) {
                        execute(volume, ranges, done);
                    } else {
                        done.accept(Completion.of(Status.LBA_OUT_OF_RANGE));
                    }
                };
        volume.read(0, 1, reply(checkAgain, done));
    }

    private List<IoRequest.Range> ranges(IoCommands parser) {
        return switch (request) {
            case IoRequest.Read read -> List.of(read.range());
            case IoRequest.Write write -> List.of(write.range());
            case IoRequest.Zero zero -> List.of(zero.range());
            case IoRequest.Deallocate deallocate -> parser.ranges(deallocate, data);
            case IoRequest.Flush _, IoRequest.Answered _ -> List.of();
        };
    }

    private static boolean fit(List<IoRequest.Range> ranges, AttachedVolume volume) {
        long sizeBytes = volume.info().sizeBytes();
        for (IoRequest.Range range : ranges) {
            if (range.end() > sizeBytes) {
                return false;
            }
        }
        return true;
    }

    private void execute(
            AttachedVolume volume, List<IoRequest.Range> ranges, Consumer<Completion> done) {
        switch (request) {
            case IoRequest.Read(IoRequest.Range range) ->
                    volume.read(
                            range.offset(),
                            (int) range.length(),
                            reply(bytes -> done.accept(Completion.ofData(bytes)), done));
            case IoRequest.Write(IoRequest.Range range, boolean fua) ->
                    volume.write(range.offset(), data, fua, success(done));
            case IoRequest.Zero(IoRequest.Range range, boolean mayDeallocate, boolean fua) ->
                    volume.zero(range.offset(), range.length(), mayDeallocate, fua, success(done));
            case IoRequest.Deallocate _ -> trim(volume, ranges.iterator(), done);
            case IoRequest.Flush _ -> volume.flush(success(done));
            case IoRequest.Answered(Completion completion) -> done.accept(completion);
        }
    }

    /** Trims one range at a time, so that a command is one request in flight. */
    private void trim(
            AttachedVolume volume, Iterator<IoRequest.Range> ranges, Consumer<Completion> done) {
        if (!ranges.hasNext()) {
            done.accept(Completion.OK);
            return;
        }
        IoRequest.Range range = ranges.next();
        volume.trim(
                range.offset(),
                range.length(),
                false,
                reply(_ -> trim(volume, ranges, done), done));
    }

    private Reply<Done> success(Consumer<Completion> done) {
        return reply(_ -> done.accept(Completion.OK), done);
    }

    private <T> Reply<T> reply(Consumer<T> next, Consumer<Completion> done) {
        boolean read = request instanceof IoRequest.Read;
        return Reply.of(
                next, (code, _) -> done.accept(Completion.of(Status.ofFailedIo(code, read))));
    }
}
