package io.ashlar.metadata.codec;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Encodes and decodes the rows, requests and events of maintenance mode. */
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

    static Requests.EnterMaintenance encode(Command.EnterMaintenance c) {
        return Requests.EnterMaintenance.newBuilder()
                .setServer(c.server().name())
                .setDurationMillis(TimeUnit.MILLISECONDS.convert(c.duration()))
                .setCheck(encode(c.check()))
                .build();
    }

    static Command.EnterMaintenance decode(Requests.EnterMaintenance p) {
        return new Command.EnterMaintenance(
                new ServerId(p.getServer()),
                Duration.ofMillis(p.getDurationMillis()),
                decode(p.getCheck()));
    }

    static Requests.ExpireMaintenance encode(Command.ExpireMaintenance c) {
        return Requests.ExpireMaintenance.newBuilder()
                .setServer(c.server().name())
                .setUntilMillis(c.untilMillis())
                .build();
    }

    static Command.ExpireMaintenance decode(Requests.ExpireMaintenance p) {
        return new Command.ExpireMaintenance(new ServerId(p.getServer()), p.getUntilMillis());
    }

    static Events.MaintenanceChanged encode(Event.MaintenanceChanged e) {
        Events.MaintenanceChanged.Builder p =
                Events.MaintenanceChanged.newBuilder()
                        .setServer(e.server().name())
                        .addAllOthers(e.others().stream().map(ServerId::name).toList());
        e.expected().map(MaintenanceCodec::encode).ifPresent(p::setExpected);
        e.next().map(MaintenanceCodec::encode).ifPresent(p::setNext);
        return p.build();
    }

    static Event.MaintenanceChanged decode(Events.MaintenanceChanged p) {
        return new Event.MaintenanceChanged(
                new ServerId(p.getServer()),
                decode(p.hasExpected(), p.getExpected()),
                decode(p.hasNext(), p.getNext()),
                p.getOthersList().stream().map(ServerId::new).toList());
    }

    static Requests.MaintenanceStatus encode(Answer.MaintenanceStatus a) {
        return Requests.MaintenanceStatus.newBuilder()
                .setServer(RowCodec.encode(a.server()))
                .setRisk(a.risk())
                .addAllLeases(a.leases())
                .addAllResyncing(a.resyncing())
                .addAllFailed(a.failed())
                .build();
    }

    static Answer.MaintenanceStatus decode(Requests.MaintenanceStatus p) {
        return new Answer.MaintenanceStatus(
                RowCodec.decode(p.getServer()),
                p.getRisk(),
                p.getLeasesList(),
                p.getResyncingList(),
                p.getFailedList());
    }
}
