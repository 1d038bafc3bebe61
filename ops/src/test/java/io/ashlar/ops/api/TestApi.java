package io.ashlar.ops.api;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.ServerCertificate;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.apiclient.relay.RelayMessages;
import io.ashlar.ops.testing.MemoryCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An API instance on loopback, in front of a {@link MemoryCluster}. */
public final class TestApi implements AutoCloseable {

    public final MemoryCluster cluster = MemoryCluster.takingSnapshots();
    final ApiClient admin;
    private final ApiServer server;

    /** The directory becomes the backup store "main". */
    TestApi(Path directory, Optional<Path> masterKey) {
        this(new ApiSettings(masterKey, Map.of("main", directory.toString()), Optional.empty()));
    }

    TestApi(ApiSettings settings) {
        this(settings, Optional.empty());
    }

    TestApi(ApiSettings settings, Optional<TlsFiles> tls) {
        this(settings, tls, new HostPort("127.0.0.1", 0), Optional.empty());
    }

    public TestApi(
            ApiSettings settings,
            Optional<TlsFiles> tls,
            HostPort listen,
            Optional<ServerCertificate> certificate) {
        server =
                new ApiServer(
                        listen,
                        certificate,
                        settings,
                        new ApiServer.Backend(
                                cluster,
                                tls,
                                List::of,
                                List::of,
                                () -> new RelayMessages.Peers(List.of())));
        admin = client("admin", Role.ADMIN, "", Quota.NONE);
    }

    public TestApi(Path directory) {
        this(directory, Optional.empty());
    }

    ApiClient client(String name, Role role, String prefix, Quota quota) {
        return ApiClient.of(server.url(), cluster.token(name, role, prefix, quota));
    }

    ApiClient anonymous() {
        return new ApiClient(server.url(), Map.of());
    }

    /** Creates volumes of 1 MiB, each with the snapshot "s". */
    void createWithSnapshot(String... names) {
        for (String name : names) {
            admin.send("POST /v1/volumes {'name':'%s','size':1048576}".formatted(name)).expect(201);
            admin.send("POST /v1/volumes/%s/snapshots {'name':'s'}".formatted(name)).expect(201);
        }
    }

    @Override
    public void close() {
        server.close();
    }

    String signInLink() {
        return server.signInLink();
    }

    public String url() {
        return server.url();
    }
}
