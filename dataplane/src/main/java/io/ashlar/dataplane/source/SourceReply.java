package io.ashlar.dataplane.source;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/** A runner's reply to a {@link SourceRequest}. */
public sealed interface SourceReply {

    /** The length of the header: the request's id, the type, and the length of the body. */
    int HEADER_BYTES = 16;

    /** The offset of the body's length in the header. */
    int LENGTH_AT = 12;

    /** The length of the longest body, which has blocks. */
    int MAX_BODY_BYTES = Long.BYTES + 2 * SourceRequest.MAX_BLOCKS * (Integer.BYTES + Blocks.SIZE);

    /** The most runs that a reply may have. */
    int MAX_RUNS = 1 << 16;

    /** Blocks of plaintext from block {@code first} on, which include the requested ones. */
    record Data(long first, Payload blocks) implements SourceReply {
        private static final int TYPE = 1;

        @Override
        public ByteBuffer encode(long id) {
            ByteBuffer out =
                    header(id, TYPE, Long.BYTES + blocks.blocks() * (Integer.BYTES + Blocks.SIZE))
                            .putLong(first);
            IntStream.of(blocks.checksums()).forEach(out::putInt);
            return out.put(blocks.bytes()).flip();
        }

        private static Data decode(ByteBuffer body) {
            long first = body.getLong();
            int[] checksums = new int[body.remaining() / (Integer.BYTES + Blocks.SIZE)];
            Arrays.setAll(checksums, _ -> body.getInt());
            byte[] bytes = new byte[body.remaining()];
            body.get(bytes);
            return new Data(first, new Payload(bytes, checksums));
        }
    }

    /** The data and the holes from the first requested block on. */
    record Status(BlockRuns runs) implements SourceReply {
        private static final int TYPE = 2;

        @Override
        public ByteBuffer encode(long id) {
            ByteBuffer out = header(id, TYPE, runs.runs().size() * Integer.BYTES);
            runs.runs()
                    .forEach(run ->
                            out.putInt(run.kind() == PageImage.DATA ? run.count() : -run.count()));
            return out.flip();
        }

        private static Status decode(ByteBuffer body) {
            BlockRuns.Builder runs = new BlockRuns.Builder();
            while (body.hasRemaining()) {
                int count = body.getInt();
                runs.add(count > 0 ? PageImage.DATA : PageImage.HOLE, Math.absExact(count));
            }
            return new Status(runs.build());
        }
    }

    /** The request has failed: with {@code CORRUPT} for damage, and otherwise only for now. */
    record Failed(ErrorCode code, String message) implements SourceReply {
        private static final int TYPE = 3;

        @Override
        public ByteBuffer encode(long id) {
            byte[] text = message.getBytes(StandardCharsets.UTF_8);
            return header(id, TYPE, Integer.BYTES + text.length)
                    .putInt(code.number())
                    .put(text)
                    .flip();
        }

        private static Failed decode(ByteBuffer body) {
            return new Failed(
                    ErrorCode.ofNumber(body.getInt()),
                    StandardCharsets.UTF_8.decode(body).toString());
        }
    }

    /** Encodes the reply to the request with this id. */
    ByteBuffer encode(long id);

    private static ByteBuffer header(long id, int type, int bodyBytes) {
        return ByteBuffer.allocate(HEADER_BYTES + bodyBytes)
                .putLong(id)
                .putInt(type)
                .putInt(bodyBytes);
    }

    /**
     * Decodes a whole reply, whose first 8 bytes are the request's id.
     *
     * @throws StorageException {@code INVALID} if it is malformed
     */
    static SourceReply decode(ByteBuffer reply) {
        try {
            int type = reply.getInt(reply.position() + Long.BYTES);
            ByteBuffer body = reply.position(reply.position() + HEADER_BYTES);
            return switch (type) {
                case Data.TYPE -> Data.decode(body);
                case Status.TYPE -> Status.decode(body);
                case Failed.TYPE -> Failed.decode(body);
                default -> throw new IllegalArgumentException("unknown type " + type);
            };
        } catch (IllegalArgumentException | ArithmeticException | BufferUnderflowException e) {
            throw new StorageException(ErrorCode.INVALID, "the runner sent a malformed reply", e);
        }
    }
}
