package io.ashlar.ops.api.resource;

import io.ashlar.common.config.Version;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.CommandCodec;
import io.ashlar.metadata.codec.QueryCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.EventVisibility;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.apiclient.relay.RelayMessages;
import io.ashlar.ops.apiclient.relay.RelayMessages.Encoded;
import io.ashlar.ops.backup.StoreVerifications;
import io.ashlar.ops.cluster.Arguments;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The routes through which the command line reaches the metadata group after {@code ashlar login}.
 */
record RelayRoutes(ApiSettings settings, Supplier<RelayMessages.Peers> peers) {

    List<Route> routes() {
        return List.of(
                Route.of(
                                "POST " + RelayMessages.COMMANDS,
                                "relayCommand",
                                Access.CHANGE_VOLUMES,
                                "Submits a metadata command.")
                        .sendsBytes(
                                Encoded.class,
                                (call, body) -> reply(call, () -> submit(call, body))),
                Route.of(
                                "POST " + RelayMessages.QUERIES,
                                "relayQuery",
                                Access.READ,
                                "Runs a metadata query.")
                        .sendsBytes(
                                Encoded.class, (call, body) -> reply(call, () -> ask(call, body))),
                Route.of(
                                "GET " + RelayMessages.PEERS,
                                "probePeers",
                                Access.READ_CLUSTER,
                                "Probes the metadata peers.")
                        .answers(200, RelayMessages.Peers.class, _ -> peers.get()));
    }

    private Answer submit(Call call, Encoded body) {
        Command command = decode(body, CommandCodec::fromBytes, CommandCodec::toBytes);
        return new RelayedCommands(call, call.cluster(), settings).submit(command);
    }

    private Answer ask(Call call, Encoded body) {
        return switch (decode(body, QueryCodec::fromBytes, QueryCodec::toBytes)) {
            case Ask.Of(Query.ListStores _) -> stores(call);
            case Ask.Of(Query query) -> call.cluster().relay(query);
            default -> throw Access.refusal("the requests of daemons");
        };
    }

    /**
     * Decodes a request, and refuses one with fields of a later version, which would be dropped.
     */
    private static <T> T decode(
            Encoded body, Function<ByteBuffer, T> decoder, Function<T, byte[]> encoder) {
        byte[] bytes = Arguments.checked(() -> Base64.getDecoder().decode(body.base64()));
        try {
            T request = decoder.apply(ByteBuffer.wrap(bytes));
            if (encoder.apply(request).length >= bytes.length) {
                return request;
            }
        } catch (StorageException e) {
            if (e.code() != ErrorCode.WRONG_VERSION) {
                throw e;
            }
        }
        throw new StorageException(
                ErrorCode.WRONG_VERSION,
                "the API runs Ashlar %s, which is too old for this request: upgrade the cluster"
                        .formatted(Version.CURRENT));
    }

    /** An unknown outcome stays an HTTP error, so that the client tries the next instance. */
    private byte[] reply(Call call, Supplier<Answer> request) {
        Answer answer;
        try {
            answer = request.get();
        } catch (StorageException e) {
            if (e.code() == ErrorCode.UNAVAILABLE) {
                throw e;
            }
            answer = new Answer.Rejected(e.code(), String.valueOf(e.getMessage()));
        }
        return ReplyCodec.toBytes(
                new Reply.Answered(new AnswerRedaction(call, settings).apply(answer)));
    }

    /** Lists the stores that the token can name, which include this instance's own. */
    private Answer stores(Call call) {
        Answer.NamedStores all = new StoreVerifications(call.cluster()).list();
        List<StoreRow> rows = new ArrayList<>();
        settings.offered(call)
                .byName()
                .forEach((name, store) -> {
                    boolean encrypted =
                            StoreReference.name(store.keySource())
                                    .map(known ->
                                            all.rows().stream()
                                                    .anyMatch(row ->
                                                            row.name().equals(known)
                                                                    && row.encrypted()))
                                    .orElse(!store.keySource().isEmpty());
                    rows.add(
                            new StoreRow(
                                    name,
                                    call.token().role() == Role.ADMIN
                                            ? store.location()
                                            : EventVisibility.HIDDEN,
                                    encrypted ? EventVisibility.HIDDEN : "",
                                    "",
                                    "",
                                    false,
                                    0,
                                    0));
                });
        return new Answer.NamedStores(
                rows,
                all.verifications().stream()
                        .filter(row -> !row.store().isEmpty())
                        .map(VerificationRow::withoutDetails)
                        .toList(),
                all.nowMillis());
    }
}
