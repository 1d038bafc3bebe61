package io.ashlar.metadata.codec;

import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.proto.Rows;
import java.util.Arrays;

/** Encodes and decodes cluster events, in rows and in answers. */
public final class NewsCodec {

    private NewsCodec() {}

    /** Converts to protobuf. */
    public static Rows.NewsRow encode(NewsRow row) {
        return Rows.NewsRow.newBuilder()
                .setNumber(row.number())
                .setAtMillis(row.atMillis())
                .setKind(row.kind().name())
                .setVolume(row.volume())
                .setServer(row.server())
                .setOther(row.other())
                .setCount(row.count())
                .setText(row.text())
                .build();
    }

    /** Converts from protobuf. A kind of a later version becomes {@code UNKNOWN}. */
    public static NewsRow decode(Rows.NewsRow p) {
        return new NewsRow(
                p.getNumber(),
                p.getAtMillis(),
                Arrays.stream(NewsKind.values())
                        .filter(kind -> kind.name().equals(p.getKind()))
                        .findFirst()
                        .orElse(NewsKind.UNKNOWN),
                p.getVolume(),
                p.getServer(),
                p.getOther(),
                p.getCount(),
                p.getText());
    }

    /** Converts to protobuf. */
    public static Rows.NewsRange encode(NewsRange range) {
        return Rows.NewsRange.newBuilder()
                .setFirst(range.first())
                .setNext(range.next())
                .setBytes(range.bytes())
                .build();
    }

    /** Converts from protobuf. */
    public static NewsRange decode(Rows.NewsRange p) {
        return new NewsRange(p.getFirst(), p.getNext(), p.getBytes());
    }
}
