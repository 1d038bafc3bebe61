package io.ashlar.ops.api;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.ServerCertificate;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.api.http.HttpLimits;
import io.ashlar.ops.api.http.HttpListener;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.resource.Routes;
import io.ashlar.ops.api.route.TokenClient;
import io.ashlar.ops.apiclient.relay.RelayMessages;
import io.ashlar.ops.cluster.Tokens;
import io.ashlar.ops.console.ClusterWatch;
import io.ashlar.ops.console.ConsoleSite;
import io.ashlar.ops.health.GroupWatch;
import io.ashlar.ops.machine.ServerMaintenance;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** One instance of the management API. */
public final class ApiServer implements AutoCloseable {

    private static final int MAX_IN_FLIGHT = 256;
    private static final int MAX_IN_FLIGHT_PER_TOKEN = 128;
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The instance's way to the cluster.
     *
     * @param client the metadata client, which the instance closes
     * @param probePeers probes the metadata peers, and blocks until they have answered
     * @param knownPeers returns the last known states of the peers at once
     */
    record Backend(
            MetadataClient client,
            Optional<TlsFiles> tls,
            Supplier<List<PeerState>> probePeers,
            Supplier<List<PeerState>> knownPeers,
            Supplier<RelayMessages.Peers> describePeers) {}

    private final MetadataClient client;
    private final JobRunner jobs;
    private final SignInLink link;
    private final RequestAudit audit;
    private final HttpListener listener;
    private final Metrics metrics = new Metrics();

    ApiServer(
            HostPort listen,
            Optional<ServerCertificate> certificate,
            ApiSettings settings,
            Backend backend) {
        this.client = backend.client;
        this.link = new SignInLink(new Tokens(client));
        this.audit = new RequestAudit(client);
        this.jobs = new JobRunner(client, settings);
        TokenCache tokens =
                new TokenCache(
                        () -> client.ask(new Query.ListTokens(), Answer.Tokens.class),
                        name -> new Tokens(client).renew(name, false),
                        System::nanoTime,
                        Thread::startVirtualThread);
        Admission admission = new Admission(MAX_IN_FLIGHT, MAX_IN_FLIGHT_PER_TOKEN);
        Dispatcher dispatcher =
                new Dispatcher(
                        Routes.byTag(settings, jobs, backend.probePeers),
                        Routes.forCommandLine(settings, jobs, backend.describePeers),
                        new ConsoleMount(
                                new ConsoleSite(new ClusterWatch(client, backend.knownPeers)),
                                link),
                        tokens,
                        admission,
                        (token, source) -> new TokenClient(client, backend.tls, token, source),
                        audit,
                        metrics.registry());
        try {
            this.listener =
                    new HttpListener(
                            listen,
                            certificate,
                            backend.tls,
                            HttpLimits.DEFAULT,
                            dispatcher::handle);
        } catch (StorageException e) {
            client.close();
            throw e;
        }
        audit.start();
        metrics.show(
                "api",
                url(),
                ApiReading.class,
                () -> new ApiReading(listener.connections(), admission.inFlight(), jobs.running()));
    }

    /**
     * Starts an instance. It listens even while the metadata group is down.
     *
     * @param certificate the certificate for HTTPS, which any address but loopback needs
     * @param tls the certificates for connections to the cluster
     */
    public static ApiServer start(
            HostPort listen,
            Optional<ServerCertificate> certificate,
            ApiSettings settings,
            List<HostPort> peers,
            Optional<TlsFiles> tls) {
        MetadataClient client =
                new RaftMetadataClient(peers, RaftMetadataClient.DEFAULT_LIMIT, tls)
                        .abridgingViews();
        MetadataGroup group = new MetadataGroup(peers, tls);
        Supplier<List<PeerState>> probe =
                () -> ServerMaintenance.memberStates(group.survey()::peersWithin, client);
        return new ApiServer(
                listen,
                certificate,
                settings,
                new Backend(
                        client,
                        tls,
                        probe,
                        new GroupWatch(group)::peers,
                        () -> describePeers(group)));
    }

    private static RelayMessages.Peers describePeers(MetadataGroup group) {
        List<PeerState> peers = group.survey().peersWithin(PEER_TIMEOUT);
        return RelayMessages.Peers.of(
                peers,
                group.versions(
                        peers.stream()
                                .filter(PeerState::isReachable)
                                .map(PeerState::address)
                                .toList()));
    }

    /** The base URL, without a final slash. */
    public String url() {
        return listener.url();
    }

    /** Returns a link that signs in to the console once, as an administrator. */
    public String signInLink() {
        return url() + "/console/#sign-in/" + link.issue();
    }

    /** Exports the metrics through JMX. */
    public void exportMetrics() {
        metrics.export();
    }

    @Override
    public void close() {
        try (client;
                metrics;
                audit;
                jobs) {
            listener.close();
        }
    }
}
