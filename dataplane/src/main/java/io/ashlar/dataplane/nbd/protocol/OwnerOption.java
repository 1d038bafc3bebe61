package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.volume.OwnerRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * An {@link OwnerRequest} as a handshake option, whose data is text with one field on each line
 * (nbd.md, "Owners").
 */
public record OwnerOption(int code, List<String> fields) {
    private static final String MIGRATION = "migration";

    public static OwnerOption of(OwnerRequest request) {
        return switch (request) {
            case OwnerRequest.Take(String export, Opener opener, boolean migration) ->
                    of(OptionCode.TAKE, export, opener, migration ? MIGRATION : "");
            case OwnerRequest.Release(String export, Opener opener) ->
                    of(OptionCode.RELEASE, export, opener, "");
            case OwnerRequest.ExpectMigration(String export) ->
                    new OwnerOption(OptionCode.EXPECT_MIGRATION, List.of(export));
            case OwnerRequest.AwaitFreezes(UUID boot) ->
                    new OwnerOption(OptionCode.AWAIT_FREEZES, List.of(boot.toString()));
            case OwnerRequest.ReportFreeze r ->
                    new OwnerOption(
                            OptionCode.REPORT_FREEZE,
                            List.of(
                                    r.export(),
                                    Long.toString(r.snapshot().value()),
                                    r.next().name(),
                                    r.failure().replace('\n', ' ')));
        };
    }

    private static OwnerOption of(int code, String export, Opener o, String mode) {
        return new OwnerOption(
                code,
                Stream.of(
                                export,
                                o.host(),
                                o.machine(),
                                o.boot(),
                                o.device(),
                                o.request(),
                                o.guest(),
                                mode)
                        .map(Object::toString)
                        .toList());
    }

    /** Returns the option's data. */
    public byte[] data() {
        return Text.encode(String.join("\n", fields));
    }

    /** Returns the request of an option, or empty if its data is malformed. */
    static Optional<OwnerRequest> parse(int code, byte[] data) {
        try {
            return Text.decode(ByteBuffer.wrap(data), data.length)
                    .map(text -> new OwnerOption(code, List.of(text.split("\n", -1))))
                    .flatMap(option ->
                            Optional.of(option.request())
                                    .filter(request -> of(request).equals(option)));
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }

    private OwnerRequest request() {
        String first = fields.getFirst();
        return switch (code) {
            case OptionCode.TAKE ->
                    new OwnerRequest.Take(first, opener(), fields.get(7).equals(MIGRATION));
            case OptionCode.RELEASE -> new OwnerRequest.Release(first, opener());
            case OptionCode.EXPECT_MIGRATION -> new OwnerRequest.ExpectMigration(first);
            case OptionCode.AWAIT_FREEZES -> new OwnerRequest.AwaitFreezes(uuid(0));
            case OptionCode.REPORT_FREEZE ->
                    new OwnerRequest.ReportFreeze(
                            first,
                            new SnapshotId(Long.parseLong(fields.get(1))),
                            Consistency.valueOf(fields.get(2)),
                            fields.get(3));
            default -> throw new IllegalArgumentException("no option of an owner: " + code);
        };
    }

    private Opener opener() {
        return new Opener(fields.get(1), uuid(2), uuid(3), fields.get(4), uuid(5), fields.get(6));
    }

    private UUID uuid(int field) {
        return UUID.fromString(fields.get(field));
    }
}
