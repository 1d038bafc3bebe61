package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.common.id.Opener;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The data of the options {@link OptionCode#TAKE} and {@link OptionCode#RELEASE} (nbd.md,
 * "Owners").
 */
public record OwnerRequest(String export, Opener opener, boolean shared) {
    private static final int SHARED = 1;
    private static final int FIXED_BYTES = Integer.BYTES + 6 * Long.BYTES;

    static Optional<OwnerRequest> parse(byte[] data) {
        ByteBuffer in = ByteBuffer.wrap(data);
        if (data.length < FIXED_BYTES || (in.getInt(0) & ~SHARED) != 0) {
            return Optional.empty();
        }
        boolean shared = in.getInt() == SHARED;
        UUID machine = new UUID(in.getLong(), in.getLong());
        UUID boot = new UUID(in.getLong(), in.getLong());
        UUID request = new UUID(in.getLong(), in.getLong());
        return Text.decode(in, in.remaining())
                .map(text -> text.split("\n", -1))
                .filter(names -> names.length == 3)
                .map(names ->
                        new OwnerRequest(
                                names[2],
                                new Opener(names[0], machine, boot, names[1], request),
                                shared));
    }

    /** Returns the option's data. */
    public byte[] encode() {
        byte[] names = Text.encode(String.join("\n", opener.host(), opener.device(), export));
        ByteBuffer out =
                ByteBuffer.allocate(FIXED_BYTES + names.length).putInt(shared ? SHARED : 0);
        for (UUID id : List.of(opener.machine(), opener.boot(), opener.request())) {
            out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        }
        return out.put(names).array();
    }
}
