package io.ashlar.ops.machine;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.MoveView;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Warning;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The output of {@code ashlar balance}.
 *
 * @param moves the moves in progress
 * @param plan the moves that the balancer would make next; only for a dry run
 * @param problems the drains that cannot complete
 */
public record BalanceReport(
        BalanceSummary balancer,
        List<Device> devices,
        List<Move> moves,
        Optional<List<Move>> plan,
        List<Warning> problems)
        implements Report {

    /**
     * One device.
     *
     * @param used the used bytes, if reported
     * @param fillPercent the used share of the used and the free bytes together, if reported
     */
    public record Device(
            String id,
            String server,
            String path,
            Optional<String> deviceClass,
            boolean draining,
            long mirrors,
            Optional<Long> used,
            Optional<Double> fillPercent) {}

    /**
     * One move of a mirror.
     *
     * @param extent the extent's index in the volume
     * @param from the source device, as {@code server:path}
     * @param to the target device, in the same form
     * @param reason {@code operator}, {@code full}, {@code drain}, {@code class}, {@code zone} or
     *     {@code fill}
     * @param bytes the estimated size of the mirror
     */
    public record Move(
            String volume,
            int extent,
            String from,
            String to,
            String reason,
            long bytes,
            long copiedBytes) {}

    /** Builds the report from the metadata group's answers. */
    public static BalanceReport of(Answer.Balance balance, Answer.Servers servers, boolean dryRun) {

        Map<DeviceId, String> names = new HashMap<>();
        List<Device> devices = new ArrayList<>();
        for (int i = 0; i < servers.devices().size(); i++) {
            DeviceRow row = servers.devices().get(i);
            names.put(row.id(), row.server() + ":" + row.path());
            Optional<ServerReport.DeviceSpace> space = servers.spaceOf(row);
            devices.add(
                    new Device(
                            row.id().toString(),
                            row.server().name(),
                            row.path(),
                            row.deviceClass().map(DeviceClass::name),
                            row.draining(),
                            servers.usage().get(i).mirrors(),
                            space.map(ServerReport.DeviceSpace::usedBytes),
                            space.map(BalanceReport::fillPercent)));
        }
        devices.sort(Comparator.comparing(Device::server).thenComparing(Device::path));
        return new BalanceReport(
                BalanceSummary.of(balance),
                devices,
                moves(balance.running(), names),
                dryRun ? Optional.of(moves(balance.planned(), names)) : Optional.empty(),
                Warning.of(balance.problems()));
    }

    private static double fillPercent(ServerReport.DeviceSpace space) {
        return Math.round(1000.0 * space.usedBytes() / Math.max(1, space.usableBytes())) / 10.0;
    }

    private static List<Move> moves(List<MoveView> moves, Map<DeviceId, String> names) {
        return moves.stream()
                .map(move ->
                        new Move(
                                move.volume(),
                                move.extent(),
                                names.getOrDefault(move.source(), move.source().toString()),
                                names.getOrDefault(move.target(), move.target().toString()),
                                move.reason().name().toLowerCase(Locale.ROOT),
                                move.bytes(),
                                move.copiedBytes()))
                .toList();
    }

    @Override
    public String text() {
        TextTable table =
                new TextTable("SERVER", "DEVICE", "CLASS", "MIRRORS", "USED", "FILL", "STATE");
        devices.forEach(d ->
                table.row(
                        d.server,
                        d.path,
                        d.deviceClass.orElse(""),
                        d.mirrors,
                        d.used.map(BalanceReport::size).orElse(""),
                        d.fillPercent.map(fill -> Math.round(fill) + "%").orElse(""),
                        d.draining ? "draining" : ""));
        return "balancer: "
                + balancer.text()
                + "\n\n"
                + table
                + (moves.isEmpty() ? "" : "\n\nin progress:\n" + table(moves))
                + plan.map(next ->
                                next.isEmpty()
                                        ? "\n\nno move is planned"
                                        : "\n\nplanned:\n" + table(next))
                        .orElse("")
                + Warning.text(problems);
    }

    private static TextTable table(List<Move> moves) {
        TextTable table =
                new TextTable("VOLUME", "EXTENT", "FROM", "TO", "REASON", "SIZE", "COPIED");
        moves.forEach(m ->
                table.row(
                        m.volume,
                        m.extent,
                        m.from,
                        m.to,
                        m.reason,
                        size(m.bytes),
                        m.copiedBytes == 0 ? "" : size(m.copiedBytes)));
        return table;
    }

    private static String size(long bytes) {
        return new ByteSize(Math.ceilDiv(bytes, 1 << 20) << 20).toString();
    }
}
