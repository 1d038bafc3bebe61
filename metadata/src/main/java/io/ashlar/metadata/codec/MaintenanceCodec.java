package io.ashlar.metadata.codec;

import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.proto.Rows;
import java.util.Optional;

/** Encodes and decodes the maintenance window in the row of a server. */
final class MaintenanceCodec {
    private MaintenanceCodec() {}

    static Rows.MaintenanceWindow encode(MaintenanceWindow window) {
        return Rows.MaintenanceWindow.newBuilder()
                .setSinceMillis(window.sinceMillis())
                .setUntilMillis(window.untilMillis())
                .setCheck(encode(window.check()))
                .setExpired(window.expired())
                .build();
    }

    static Optional<MaintenanceWindow> decode(boolean present, Rows.MaintenanceWindow p) {
        return present
                ? Optional.of(
                        new MaintenanceWindow(
                                p.getSinceMillis(),
                                p.getUntilMillis(),
                                decode(p.getCheck()),
                                p.getExpired()))
                : Optional.empty();
    }

    private static Rows.MaintenanceCheck encode(MaintenanceWindow.Check check) {
        return switch (check) {
            case SPARE_COPY -> Rows.MaintenanceCheck.MAINTENANCE_CHECK_SPARE_COPY;
            case ALLOW_NO_SPARE -> Rows.MaintenanceCheck.MAINTENANCE_CHECK_ALLOW_NO_SPARE;
            case NONE -> Rows.MaintenanceCheck.MAINTENANCE_CHECK_NONE;
        };
    }

    private static MaintenanceWindow.Check decode(Rows.MaintenanceCheck p) {
        return switch (p) {
            case MAINTENANCE_CHECK_SPARE_COPY -> MaintenanceWindow.Check.SPARE_COPY;
            case MAINTENANCE_CHECK_ALLOW_NO_SPARE -> MaintenanceWindow.Check.ALLOW_NO_SPARE;
            case MAINTENANCE_CHECK_NONE -> MaintenanceWindow.Check.NONE;
            case UNRECOGNIZED -> throw Parsing.unknownKind("maintenance check");
        };
    }
}
