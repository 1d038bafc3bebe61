package io.ashlar.metadata.codec;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeState;
import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** Encodes and decodes queries and other read-only requests. */
public final class QueryCodec {

    private QueryCodec() {}

    /** Encodes a request. */
    public static byte[] toBytes(Ask ask) {
        return encodeAsk(ask).toByteArray();
    }

    static Requests.Query encodeAsk(Ask ask) {
        Requests.Query.Builder p = Requests.Query.newBuilder();
        switch (ask) {
            case Ask.Of(Query query) -> encode(query, p);
            case Ask.Decide d -> p.setDecide(CommandCodec.encode(d.command()));
            case Ask.Locate() -> p.getLocateBuilder();
            case Ask.Abilities() -> p.getListAbilitiesBuilder();
        }
        return p.build();
    }

    /**
     * Decodes a request.
     *
     * @throws io.ashlar.common.error.StorageException {@code CORRUPT}, or {@code WRONG_VERSION} for
     *     a query of a later version
     */
    public static Ask fromBytes(ByteBuffer bytes) {
        return Parsing.parse("query", Requests.Query.parser(), bytes, QueryCodec::decode);
    }

    private static void encode(Query query, Requests.Query.Builder p) {
        switch (query) {
            case Query.ListVolumes q -> p.setListVolumes(encode(q));
            case Query.ShowVolume q ->
                    p.setShowVolume(q.name()).setRetained(q.retained()).setFormer(q.former());
            case Query.ReadVolume q -> p.setReadVolume(q.volume().value());
            case Query.ListSnapshots q -> p.setListSnapshots(SnapshotCodec.encode(q));
            case Query.AwaitSnapshots q ->
                    p.getAwaitSnapshotsBuilder()
                            .setGroup(q.group().value())
                            .setStage(RowCodec.encode(q.stage()));
            case Query.ListSubsystems q -> p.setListSubsystems(q.hostNqn());
            case Query.ListPublished q -> p.setListSubsystems(q.hostNqn()).setNumbered(true);
            case Query.ShowFeatureLevel() -> p.getListAbilitiesBuilder();
            case Query.ListTokens() -> p.getListTokensBuilder();
            case Query.ListOperations q -> p.setListOperations(OperationCodec.encode(q));
            case Query.ListRewrites q -> p.setListRewrites(RewriteCodec.encode(q));
            case Query.ListHolds q -> p.setListHolds(HoldCodec.encode(q));
            case Query.ListSchedules() -> p.getListSchedulesBuilder();
            case Query.ShowBalance q -> p.setShowBalance(q.plan());
            case Query.ListJobs q -> p.setListJobs(JobRequestCodec.encode(q));
            case Query.RunnerHeartbeat q -> p.setRunnerHeartbeat(JobRequestCodec.encode(q));
            case Query.ListServers q -> p.getListServersBuilder().setDetails(q.details());
            case Query.ListMirrors q -> {
                p.setListMirrors(q.server().name()).setIncremental(q.incremental());
                if (q.snapshotsEnded() >= 0) {
                    p.setSnapshotsEnded(q.snapshotsEnded());
                }
                if (q.mirrorsGone() >= 0) {
                    p.setMirrorsGone(q.mirrorsGone());
                }
            }
            case Query.ListNeglected q -> p.setListNeglected(q.server().name());
            case Query.WantHandover q -> {
                p.getWantHandoverBuilder().setVolume(q.volume());
                q.to().ifPresent(to -> p.getWantHandoverBuilder().setTo(to.name()));
            }
            case Query.WantReconnect q ->
                    p.getWantReconnectBuilder().setVolume(q.volume()).setNumber(q.number());
            case Query.ShowSpace q -> p.setShowSpace(q.server().name());
            case Query.ShowMaintenance q -> p.setShowMaintenance(q.server().name());
            case Query.ListReplanned q -> p.setListReplanned(q.server().name());
            case Query.ListOverrideCandidates q -> p.setListOverrideCandidates(q.server().name());
            case Query.SelectNeededMirrors q -> p.setSelectNeededMirrors(RecoveryCodec.encode(q));
            case Query.ListInSyncMirrors q ->
                    p.getListInSyncMirrorsBuilder()
                            .setDevice(IdCodec.device(q.device()))
                            .setAfter(q.after());
            case Query.ReadNews q -> p.getReadNewsBuilder().setFrom(q.from()).setMost(q.most());
            case Query.CopyTables q ->
                    p.getCopyTablesBuilder().setCopy(IdCodec.uuid(q.copy())).setPart(q.part());
            case Query.ShowStatus q -> p.getShowStatusBuilder().setBrief(q.brief());
            case Query.Heartbeat q -> {
                p.getHeartbeatBuilder().setServer(q.server().name()).setNonce(q.nonce());
                if (!q.report().equals(ServerReport.NONE)) {
                    p.getHeartbeatBuilder().setReport(ReportCodec.encode(q.report()));
                }
            }
        }
    }

    static Ask decode(Requests.Query p) {
        return switch (p.getKindCase()) {
            case LIST_VOLUMES -> new Ask.Of(decode(p.getListVolumes()));
            case SHOW_VOLUME ->
                    new Ask.Of(
                            new Query.ShowVolume(
                                    p.getShowVolume(), p.getRetained(), p.getFormer()));
            case READ_VOLUME -> new Ask.Of(new Query.ReadVolume(new VolumeId(p.getReadVolume())));
            case LIST_SNAPSHOTS -> new Ask.Of(SnapshotCodec.decode(p.getListSnapshots()));
            case AWAIT_SNAPSHOTS ->
                    new Ask.Of(
                            new Query.AwaitSnapshots(
                                    new SnapshotId(p.getAwaitSnapshots().getGroup()),
                                    RowCodec.decode(p.getAwaitSnapshots().getStage())));
            case LIST_SUBSYSTEMS ->
                    new Ask.Of(
                            p.getNumbered()
                                    ? new Query.ListPublished(p.getListSubsystems())
                                    : new Query.ListSubsystems(p.getListSubsystems()));
            case LIST_TOKENS -> new Ask.Of(new Query.ListTokens());
            case LIST_OPERATIONS -> new Ask.Of(OperationCodec.decode(p.getListOperations()));
            case LIST_REWRITES -> new Ask.Of(RewriteCodec.decode(p.getListRewrites()));
            case LIST_HOLDS -> new Ask.Of(HoldCodec.decode(p.getListHolds()));
            case LIST_SCHEDULES -> new Ask.Of(new Query.ListSchedules());
            case SHOW_BALANCE -> new Ask.Of(new Query.ShowBalance(p.getShowBalance()));
            case LIST_JOBS -> new Ask.Of(JobRequestCodec.decode(p.getListJobs()));
            case RUNNER_HEARTBEAT -> new Ask.Of(JobRequestCodec.decode(p.getRunnerHeartbeat()));
            case LIST_SERVERS -> new Ask.Of(new Query.ListServers(p.getListServers().getDetails()));
            case LIST_MIRRORS ->
                    new Ask.Of(
                            new Query.ListMirrors(
                                    new ServerId(p.getListMirrors()),
                                    p.hasSnapshotsEnded() ? p.getSnapshotsEnded() : -1,
                                    p.hasMirrorsGone() ? p.getMirrorsGone() : -1,
                                    p.getIncremental()));
            case LIST_NEGLECTED ->
                    new Ask.Of(new Query.ListNeglected(new ServerId(p.getListNeglected())));
            case SHOW_SPACE -> new Ask.Of(new Query.ShowSpace(new ServerId(p.getShowSpace())));
            case SHOW_MAINTENANCE ->
                    new Ask.Of(new Query.ShowMaintenance(new ServerId(p.getShowMaintenance())));
            case LIST_REPLANNED ->
                    new Ask.Of(new Query.ListReplanned(new ServerId(p.getListReplanned())));
            case LIST_OVERRIDE_CANDIDATES ->
                    new Ask.Of(
                            new Query.ListOverrideCandidates(
                                    new ServerId(p.getListOverrideCandidates())));
            case SELECT_NEEDED_MIRRORS ->
                    new Ask.Of(RecoveryCodec.decode(p.getSelectNeededMirrors()));
            case LIST_IN_SYNC_MIRRORS ->
                    new Ask.Of(
                            new Query.ListInSyncMirrors(
                                    IdCodec.device(p.getListInSyncMirrors().getDevice()),
                                    p.getListInSyncMirrors().getAfter()));
            case READ_NEWS ->
                    new Ask.Of(
                            new Query.ReadNews(
                                    p.getReadNews().getFrom(), p.getReadNews().getMost()));
            case COPY_TABLES ->
                    new Ask.Of(
                            new Query.CopyTables(
                                    IdCodec.uuid(p.getCopyTables().getCopy()),
                                    p.getCopyTables().getPart()));
            case SHOW_STATUS -> new Ask.Of(new Query.ShowStatus(p.getShowStatus().getBrief()));
            case HEARTBEAT ->
                    new Ask.Of(
                            new Query.Heartbeat(
                                    new ServerId(p.getHeartbeat().getServer()),
                                    p.getHeartbeat().getNonce(),
                                    ReportCodec.decode(p.getHeartbeat().getReport())));
            case WANT_HANDOVER ->
                    new Ask.Of(
                            new Query.WantHandover(
                                    p.getWantHandover().getVolume(),
                                    p.getWantHandover().hasTo()
                                            ? Optional.of(new ServerId(p.getWantHandover().getTo()))
                                            : Optional.empty()));
            case WANT_RECONNECT ->
                    new Ask.Of(
                            new Query.WantReconnect(
                                    p.getWantReconnect().getVolume(),
                                    p.getWantReconnect().getNumber()));
            case DECIDE -> new Ask.Decide(CommandCodec.decode(p.getDecide()));
            case LOCATE -> new Ask.Locate();
            case LIST_ABILITIES -> new Ask.Abilities();
            case KIND_NOT_SET -> throw Parsing.unknownKind("query");
        };
    }

    private static Requests.ListVolumes encode(Query.ListVolumes q) {
        VolumeSelection wanted = q.selection();
        return Requests.ListVolumes.newBuilder()
                .setHealth(q.health())
                .setRetained(q.retained())
                .setPrefix(wanted.prefix())
                .setAfter(wanted.after())
                .setMost(wanted.most())
                .setState(wanted.state().map(VolumeState::number).orElse(0))
                .build();
    }

    private static Query.ListVolumes decode(Requests.ListVolumes p) {
        Optional<VolumeState> state =
                p.getState() == 0 ? Optional.empty() : Optional.of(state(p.getState()));
        return new Query.ListVolumes(
                p.getHealth(),
                new VolumeSelection(p.getPrefix(), state, p.getAfter(), p.getMost()),
                p.getRetained());
    }

    private static VolumeState state(int number) {
        return Arrays.stream(VolumeState.values())
                .filter(state -> state.number() == number)
                .findFirst()
                .orElseThrow(() -> Parsing.unknownKind("state of a volume"));
    }
}
