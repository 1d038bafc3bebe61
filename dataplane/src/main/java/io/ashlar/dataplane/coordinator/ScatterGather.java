package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.Together;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Issues a read or block status query that was split into pieces, and assembles the replies to the
 * pieces into one result.
 */
final class ScatterGather {

    /** Issues the request for one piece. */
    interface Part<T> {
        void ask(Layout.Piece piece, Reply<T> reply);
    }

    private ScatterGather() {}

    /** Gathers the data of {@code count} blocks. */
    static void blocks(
            List<Layout.Piece> pieces, int count, Part<Payload> part, Reply<Payload> reply) {
        if (pieces.size() == 1) {
            part.ask(pieces.getFirst(), reply);
            return;
        }
        byte[] bytes = new byte[count << Blocks.SHIFT];
        int[] checksums = new int[count];
        gather(
                pieces,
                part,
                (piece, got) -> {
                    int at = (int) piece.at();
                    System.arraycopy(got.bytes(), 0, bytes, at << Blocks.SHIFT, got.bytes().length);
                    System.arraycopy(got.checksums(), 0, checksums, at, got.blocks());
                },
                new Together<>(pieces.size(), new Payload(bytes, checksums), reply));
    }

    /** Gathers the block status of {@code count} blocks. */
    static void kinds(
            List<Layout.Piece> pieces, int count, Part<byte[]> part, Reply<byte[]> reply) {
        byte[] kinds = new byte[count];
        gather(
                pieces,
                part,
                (piece, got) -> System.arraycopy(got, 0, kinds, (int) piece.at(), got.length),
                new Together<>(pieces.size(), kinds, reply));
    }

    private static <T> void gather(
            List<Layout.Piece> pieces,
            Part<T> part,
            BiConsumer<Layout.Piece, T> into,
            Together<T> all) {
        for (Layout.Piece piece : pieces) {
            part.ask(piece, all.part(got -> into.accept(piece, got)));
        }
    }
}
