package io.ashlar.ops.host.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Parameter;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.host.HostKeyFile;
import io.ashlar.ops.host.HostKeysReport;
import io.ashlar.ops.host.HostKeysReport.KeyedHost;
import io.ashlar.ops.host.NvmeHostKeys;
import java.util.List;
import java.util.Optional;

/**
 * The routes for the keys of NVMe hosts. A token has access to the keys whose prefixes it covers.
 */
public final class HostKeyRoutes {

    private static final String ALL = "/v1/host-keys";
    private static final String ONE = ALL + "/{host}";
    private static final Parameter FORCE =
            Parameter.flag("force", "Proceeds although the host may lose its disks.");

    record NewHostKey(
            @JsonPropertyDescription("The host's NQN.") String host,
            @JsonPropertyDescription(
                            "Only volumes under it can be published to the host. The default is the token's prefix.")
                    Optional<String> prefix) {}

    private HostKeyRoutes() {}

    public static List<Route> routes() {
        return List.of(
                Route.of(
                                "GET " + ALL,
                                "listHostKeys",
                                Access.READ,
                                "Lists the NVMe hosts that have keys.")
                        .lists(
                                KeyedHost.class,
                                call ->
                                        call.paging()
                                                .of(
                                                        HostKeysReport.of(keys(call).list())
                                                                .hosts(),
                                                        KeyedHost::host)),
                Route.of(
                                "POST " + ALL,
                                "createHostKey",
                                Access.CHANGE_VOLUMES,
                                "Gives an NVMe host a key, unless it has one, and returns it.")
                        .answers(200, NewHostKey.class, HostKeyFile.class, HostKeyRoutes::create),
                Route.of(
                                "GET " + ONE,
                                "getHostKey",
                                Access.CHANGE_VOLUMES,
                                "Returns a host's newest key.")
                        .answers(200, HostKeyFile.class, call -> keys(call).file(row(call))),
                Route.of(
                                "POST " + ONE + "/rotate",
                                "rotateHostKey",
                                Access.CHANGE_VOLUMES,
                                "Gives a host a new key, unless it has two, and returns it. The old key works until the confirmation.")
                        .answers(
                                200,
                                HostKeyFile.class,
                                call -> keys(call).file(keys(call).rotate(call.path("host")))),
                Route.of(
                                "POST " + ONE + "/confirm",
                                "confirmHostKey",
                                Access.CHANGE_VOLUMES,
                                "Makes a host's newest key its only way to connect.")
                        .with(FORCE)
                        .performs(call -> keys(call).confirm(row(call), call.flag(FORCE))),
                Route.of(
                                "DELETE " + ONE,
                                "removeHostKey",
                                Access.CHANGE_VOLUMES,
                                "Removes a host's keys, and closes their connections.")
                        .with(FORCE)
                        .performs(call -> keys(call).remove(call.path("host"), call.flag(FORCE))));
    }

    private static HostKeyFile create(Call call, NewHostKey wanted) {
        NvmeHostKeys keys = keys(call);
        return keys.file(keys.create(wanted.host, wanted.prefix.orElse(call.token().prefix())));
    }

    private static HostKeyRow row(Call call) {
        return keys(call).get(call.path("host"));
    }

    private static NvmeHostKeys keys(Call call) {
        return new NvmeHostKeys(call.cluster());
    }
}
