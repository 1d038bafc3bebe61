package io.ashlar.ops.api.route;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeContent;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeUsage;
import io.ashlar.metadata.model.VolumeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * Hides from a token with a prefix those fields of its own volumes that tell of the rest of the
 * cluster: the names of other volumes, the operators' notes, and of a server all but what its
 * clients need. {@link TenantQueries} selects the rows.
 */
record TenantFields(TokenRow token) {

    Answer hideIn(Answer answer) {
        return switch (answer) {
            case Answer.Volume a -> new Answer.Volume(view(a.view()));
            case Answer.Volumes a ->
                    new Answer.Volumes(map(a.volumes(), this::volume), a.health(), a.next());
            case Answer.DeletedVolumes a ->
                    new Answer.DeletedVolumes(map(a.volumes(), this::deleted), a.next());
            case Answer.Servers a ->
                    new Answer.Servers(
                            map(a.servers(), TenantFields::server),
                            a.devices(),
                            a.usage(),
                            a.reports(),
                            a.problems());
            case Answer.SpaceUsage a ->
                    new Answer.SpaceUsage(
                            a.classes(), a.prefixes(), map(a.volumes(), this::usage), a.next());
            case Answer.VolumeUsages a -> new Answer.VolumeUsages(map(a.volumes(), this::usage));
            case Answer.Contents a -> new Answer.Contents(map(a.volumes(), this::content));
            case Answer.Conditions a ->
                    new Answer.Conditions(map(a.conditions(), TenantFields::condition));
            default -> answer;
        };
    }

    private static <T> List<T> map(List<T> rows, UnaryOperator<T> change) {
        return rows.stream().map(change).toList();
    }

    private VolumeView view(VolumeView view) {
        Map<ServerId, ServerRow> servers = new HashMap<>(view.servers());
        servers.replaceAll((_, row) -> server(row));
        return Copy.of(VolumeView.class, view)
                .with(VolumeView::volume, volume(view.volume()))
                .with(VolumeView::extents, map(view.extents(), TenantFields::extent))
                .with(VolumeView::servers, servers)
                .build();
    }

    private VolumeRow volume(VolumeRow row) {
        return row.withNames(row.name(), row.formerNames().stream().filter(token::covers).toList());
    }

    private RecoverableVolume deleted(RecoverableVolume kept) {
        return new RecoverableVolume(
                volume(kept.row()), kept.deletedMillis(), kept.expiresMillis());
    }

    private static ExtentRow extent(ExtentRow row) {
        return Copy.of(ExtentRow.class, row)
                .with(ExtentRow::overrides, map(row.overrides(), TenantFields::override))
                .build();
    }

    private static OverrideRecord override(OverrideRecord made) {
        return Copy.of(OverrideRecord.class, made)
                .with(OverrideRecord::operator, EventVisibility.HIDDEN)
                .with(OverrideRecord::reason, EventVisibility.HIDDEN)
                .build();
    }

    private static ServerRow server(ServerRow row) {
        return new ServerRow(
                row.id(),
                new UUID(0, 0),
                "",
                row.nbdAddress(),
                row.nbdAddress(),
                row.state(),
                row.nonce(),
                row.draining(),
                row.maintenance(),
                row.nvme());
    }

    private String parent(String name) {
        return token.covers(name) ? name : "";
    }

    private VolumeUsage usage(VolumeUsage row) {
        return Copy.of(VolumeUsage.class, row)
                .with(VolumeUsage::parent, parent(row.parent()))
                .build();
    }

    private VolumeContent content(VolumeContent row) {
        return new VolumeContent(row.id(), parent(row.parent()), row.dataBytes(), row.settings());
    }

    private static VolumeCondition condition(VolumeCondition row) {
        return Copy.of(VolumeCondition.class, row)
                .with(VolumeCondition::faults, map(row.faults(), TenantFields::fault))
                .build();
    }

    /** The subject may name another volume, unless it describes this volume's external source. */
    private static VolumeFault fault(VolumeFault fault) {
        return fault.subject().isEmpty()
                        || fault.kind() == VolumeFault.Kind.SOURCE
                        || fault.kind() == VolumeFault.Kind.NO_SOURCE
                ? fault
                : new VolumeFault(
                        fault.kind(), fault.servers(), fault.mirrors(), EventVisibility.HIDDEN);
    }
}
