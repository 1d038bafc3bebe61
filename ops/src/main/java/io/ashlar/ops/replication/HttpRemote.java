package io.ashlar.ops.replication;

import io.ashlar.common.config.Period;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.config.TrustedAuthorities;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import io.ashlar.ops.apiclient.ApiConnection;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Reaches another cluster through its API. It reads the token for each request, so that a replaced
 * file needs no restart.
 */
final class HttpRemote implements RemoteCluster, AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration DATA_TIMEOUT = Duration.ofSeconds(90);
    private static final int MAX_ANSWER_BYTES = 4 << 20;

    private final String name;
    private final RemoteSettings settings;
    private final BandwidthLimit bandwidth;
    private final ApiConnection connection;

    HttpRemote(RemoteRow remote, Supplier<Optional<TlsFiles>> tls) {
        this.name = remote.name();
        this.settings = remote.settings();
        this.connection =
                new ApiConnection(
                        "remote '" + name + "'",
                        settings.urls(),
                        RemoteToken.source(remote, tls),
                        () -> TrustedAuthorities.named(settings.caFile()),
                        MAX_ANSWER_BYTES);
        this.bandwidth = new BandwidthLimit(settings.bytesPerSecond(), System.nanoTime());
    }

    @Override
    public OfferedGroups groups() {
        return connection.parse(
                send("/v1/replication-offers", Optional.empty(), CALL_TIMEOUT),
                OfferedGroups.class);
    }

    @Override
    public GroupOffer call(String group, PeerCall call) {
        byte[] answer =
                send(points(group), Optional.of(PeerMessages.PointRequest.of(call)), CALL_TIMEOUT);
        GroupOffer offer = connection.parse(answer, GroupOffer.class);
        if (offer.additions().isEmpty() || offer.losses().isEmpty()) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION, ClusterVersion.tooOld("remote '" + name + "'"));
        }
        return offer;
    }

    @Override
    public GroupSettings settings(String group, UUID id, Period every) {
        return connection.parse(
                send(
                        "/v1/replications/" + group + "/settings",
                        Optional.of(
                                new PeerMessages.SettingsRequest(id.toString(), every.seconds())),
                        CALL_TIMEOUT),
                GroupSettings.class);
    }

    private static String points(String group) {
        return "/v1/replications/" + group + "/points";
    }

    @Override
    public PointReader reader(String group, UUID id, long point, int volume) {
        String path = points(group) + "/" + point;
        return new PointReader() {
            @Override
            public ChangeList changes(Optional<String> since, long from) {
                byte[] answer =
                        send(
                                path + "/changes",
                                Optional.of(
                                        new PeerMessages.ChangesRequest(
                                                id.toString(), volume, since, from)),
                                DATA_TIMEOUT);
                bandwidth.refund(-answer.length);
                return connection.parse(answer, ChangeList.class);
            }

            @Override
            public byte[] read(List<ChangedRange> ranges) {
                int length = (int) ranges.stream().mapToLong(ChangedRange::length).sum();
                try {
                    bandwidth.pay(length);
                } catch (InterruptedException e) {
                    throw ApiConnection.interrupted(e);
                }
                byte[] answer =
                        send(
                                path + "/read",
                                Optional.of(
                                        new PeerMessages.ReadRequest(
                                                id.toString(), volume, ranges)),
                                DATA_TIMEOUT);
                bandwidth.refund((long) length - answer.length);
                return PeerMessages.decode(answer, length);
            }
        };
    }

    /** Tries each API instance. Every request can be repeated. */
    private byte[] send(String path, Optional<Record> body, Duration timeout) {
        HttpResponse<byte[]> response =
                connection.send(ApiConnection.Request.repeatable(path, body, timeout));
        if (response.statusCode() != 200) {
            throw refusal(response);
        }
        return response.body();
    }

    private StorageException refusal(HttpResponse<byte[]> response) {
        ApiConnection.Failure problem = ApiConnection.Failure.of(response);
        String detail = problem.detail();
        if (response.statusCode() == 404
                && (problem.isUnknownRoute() || problem.knownCode().isEmpty())) {
            return new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "remote '%s' runs a release without replication, or its address is not that of an Ashlar API"
                            .formatted(name));
        }
        // An answer shows that the remote is reachable, whatever its code says.
        ErrorCode code =
                problem.knownCode()
                        .filter(known ->
                                known != ErrorCode.UNAVAILABLE && known != ErrorCode.FENCED)
                        .orElse(ErrorCode.CONFLICT);
        return new StorageException(
                code,
                "remote '%s' answers: %s%s"
                        .formatted(
                                name,
                                detail,
                                response.statusCode() == 401 ? "; " + tokenRemedy() : ""));
    }

    private String tokenRemedy() {
        return settings.hasSealedToken()
                ? "save a new one with 'ashlar remote set %s --save-token FILE'".formatted(name)
                : "put a new one into " + settings.tokenFile();
    }

    @Override
    public void close() {
        connection.close();
    }
}
