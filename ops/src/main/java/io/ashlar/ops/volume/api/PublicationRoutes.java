package io.ashlar.ops.volume.api;

import static io.ashlar.ops.api.route.Access.CHANGE_VOLUMES;
import static io.ashlar.ops.api.route.Access.READ;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.Publications;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Parameter;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.host.HostPathsReport;
import io.ashlar.ops.report.OwnerReport;
import io.ashlar.ops.volume.Conditions;
import io.ashlar.ops.volume.HostPublicationReport;
import io.ashlar.ops.volume.NbdExportReport;
import io.ashlar.ops.volume.NvmeReport;
import io.ashlar.ops.volume.VolumePublication;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The routes that grant and revoke the access of NVMe hosts and NBD clients. */
public final class PublicationRoutes {

    private static final String ALL = "/v1/volumes/{volume}/publications";
    private static final Parameter SNAPSHOT =
            Parameter.text("snapshot", "Means this snapshot instead of the volume.");

    record NewPublication(
            @JsonPropertyDescription(
                            "An NVMe host's NQN, which starts with `nqn.`, or any other name for an NBD client.")
                    String node,
            Optional<Boolean> readOnly,
            @JsonPropertyDescription("Allows further publications that are also shared.")
                    Optional<Boolean> shared,
            @JsonPropertyDescription(
                            "Whether every server refuses the NVMe host unless it authenticates. It also changes an existing publication, which stays as it is without this field.")
                    Optional<Boolean> requireAuth,
            @JsonPropertyDescription(
                            "Ends all other publications in the same step, which fences their nodes.")
                    Optional<Boolean> only) {}

    /** A publication has the field for its node's protocol. */
    record Publication(
            String node,
            boolean readOnly,
            Optional<NvmeTarget> nvme,
            Optional<NbdTarget> nbd,
            @JsonPropertyDescription(
                            "Present if the node has taken the volume itself. Deleting its publication fences it.")
                    Optional<OwnerReport> owner) {

        static Publication of(HostPublicationReport published, Optional<HostPathsReport> paths) {
            NvmeReport host = published.target();
            NvmeTarget target =
                    new NvmeTarget(
                            host.subsystem(),
                            host.uuid(),
                            host.device(),
                            host.addresses(),
                            published.requireAuth(),
                            paths);
            return new Publication(
                    host.host(),
                    host.readOnly(),
                    Optional.of(target),
                    Optional.empty(),
                    Optional.empty());
        }

        static Publication of(NbdExportReport node) {
            return new Publication(
                    node.node(),
                    node.readOnly(),
                    Optional.empty(),
                    Optional.of(new NbdTarget(node.export(), node.uris())),
                    node.owner());
        }
    }

    record NvmeTarget(
            @JsonPropertyDescription("The subsystem's NQN.") String subsystem,
            @JsonPropertyDescription("The namespace's UUID.") String uuid,
            @JsonPropertyDescription("The disk's stable path on a Linux host.") String device,
            @JsonPropertyDescription("The `host:port` of each path, best first.")
                    List<String> addresses,
            @JsonPropertyDescription("Whether the host must authenticate.") boolean requireAuth,
            @JsonPropertyDescription(
                            "The paths that the host has. Absent in the answer to a change.")
                    Optional<HostPathsReport> hostPaths) {}

    record NbdTarget(
            @JsonPropertyDescription("The export name, which is different for each publication.")
                    String export,
            List<String> uris) {}

    private PublicationRoutes() {}

    public static List<Route> routes() {
        return List.of(
                Route.of(
                                "GET " + ALL,
                                "listPublications",
                                READ,
                                "Lists the nodes that may use a volume.")
                        .with(SNAPSHOT)
                        .lists(
                                Publication.class,
                                call -> call.paging().of(list(call), Publication::node)),
                Route.of(
                                "GET " + ALL + "/{node}",
                                "getPublication",
                                READ,
                                "Shows a node's publication.")
                        .with(SNAPSHOT)
                        .answers(200, Publication.class, PublicationRoutes::show),
                Route.of(
                                "POST " + ALL,
                                "publishVolume",
                                CHANGE_VOLUMES,
                                "Grants a node access to a volume. Afterwards only the nodes to which it is published may use it.")
                        .with(SNAPSHOT)
                        .answers(
                                201,
                                NewPublication.class,
                                Publication.class,
                                PublicationRoutes::publish),
                Route.of(
                                "DELETE " + ALL + "/{node}",
                                "unpublishVolume",
                                CHANGE_VOLUMES,
                                "Revokes a node's access, if it has any. It answers when the node is fenced.")
                        .with(SNAPSHOT)
                        .performs(call -> target(call).fence(call.path("node"))),
                Route.of(
                                "DELETE " + ALL,
                                "unpublishAll",
                                CHANGE_VOLUMES,
                                "Revokes the access of all nodes. It answers when they are fenced.")
                        .with(SNAPSHOT)
                        .performs(call -> target(call).fence("")));
    }

    private static VolumePublication target(Call call) {
        return new VolumePublication(
                call.cluster(),
                call.volume()
                        + call.text(SNAPSHOT)
                                .map(name -> "@" + Call.name("snapshot", name))
                                .orElse(""));
    }

    private static Publication show(Call call) {
        return list(call).stream()
                .filter(row -> row.node.equals(call.path("node")))
                .findFirst()
                .orElseThrow(() -> call.notFound("node"));
    }

    private static List<Publication> list(Call call) {
        VolumePublication target = target(call);
        List<HostPaths> paths =
                Conditions.ofHosts(call.cluster(), call.cluster().volumeOrRetained(call.volume()));
        return Stream.concat(
                        target.hosts().stream()
                                .map(host ->
                                        Publication.of(
                                                host,
                                                Optional.of(
                                                        HostPathsReport.of(host.target(), paths)))),
                        target.nodes().stream().map(Publication::of))
                .toList();
    }

    private static Publication publish(Call call, NewPublication wanted) {
        boolean readOnly = wanted.readOnly.orElse(false);
        boolean shared = wanted.shared.orElse(false);
        VolumePublication target = target(call).only(wanted.only.orElse(false));
        if (wanted.requireAuth.orElse(false) && !Publications.isHost(wanted.node)) {
            throw new StorageException(ErrorCode.INVALID, "requireAuth is only for NVMe hosts");
        }
        return Publications.isHost(wanted.node)
                ? Publication.of(
                        target.publishToHost(wanted.node, readOnly, shared, wanted.requireAuth),
                        Optional.empty())
                : Publication.of(target.publishToNode(wanted.node, readOnly, shared));
    }
}
