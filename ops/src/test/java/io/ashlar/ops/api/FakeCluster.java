package io.ashlar.ops.api;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.action.Tokens;
import io.ashlar.ops.cluster.Answers;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A metadata group in memory with three servers, whose coordinator takes snapshots at once. It can
 * lose replies. Thread-safe.
 */
final class FakeCluster implements MetadataClient {

    static final String DEVICE = new UUID(4, 1).toString();

    private static final Holder COORDINATOR = new Holder(new ServerId("server-1"), 1);

    private final AtomicLong now =
            new AtomicLong(Instant.parse("2026-12-23T13:10:00Z").toEpochMilli());
    private final Catalog catalog =
            new Catalog(new ClusterId(new UUID(1, 2)), Duration.ofSeconds(2), now::get);
    private boolean losesNextReply;
    private int commandsUntilOutage = Integer.MAX_VALUE;
    private final Set<Class<? extends Query>> failing = new HashSet<>();

    FakeCluster() {
        for (int i = 1; i <= 3; i++) {
            ServerId server = new ServerId("server-" + i);
            catalog.submit(
                    new Command.RegisterServer(
                            server,
                            new UUID(3, i),
                            i,
                            "zone-" + i,
                            new HostPort("127.0.0.1", 7000 + i),
                            new HostPort("127.0.0.1", 8000 + i),
                            List.of(
                                    new Command.OfferedDevice(
                                            new DeviceId(new UUID(4, i)), "/disk", 1L << 40))));
            catalog.ask(
                    new Query.Heartbeat(
                            server, i, ServerReport.NONE.withAbilities(ServerReport.ABILITIES)));
        }
    }

    /** Creates a token, and returns its secret. */
    String token(String name, Role role, String prefix, Quota quota) {
        String secret = "ashlar_secret-of-" + name;
        Answers.expect(
                submit(
                        new Command.CreateToken(
                                name,
                                Tokens.hash(secret),
                                role,
                                prefix,
                                quota,
                                Duration.ofDays(30))),
                Answer.Tokens.class);
        return secret;
    }

    void useMasterKeys(MasterKeys keys) {
        for (int i = 1; i <= 3; i++) {
            ServerReport report =
                    ServerReport.NONE
                            .withAbilities(ServerReport.ABILITIES)
                            .withMasterKeys(Set.of(keys.current()));
            ask(new Query.Heartbeat(new ServerId("server-" + i), i, report));
        }
    }

    void pass(Duration time) {
        now.addAndGet(time.toMillis());
    }

    /** Applies the next command, but tells its sender that the group did not answer. */
    synchronized void loseNextReply() {
        losesNextReply = true;
    }

    /** Applies only this many further commands, as if their sender died then. */
    synchronized void failAfter(int commands) {
        commandsUntilOutage = commands;
    }

    /** Does not answer the next query of this type. */
    synchronized void failNext(Class<? extends Query> type) {
        failing.add(type);
    }

    synchronized List<String> volumes() {
        return Answers.volumePages(catalog).all(false).volumes().stream()
                .map(VolumeRow::name)
                .toList();
    }

    synchronized List<NewsRow> events() {
        return Answers.expect(catalog.ask(new Query.ReadNews(1, 1000)), Answer.News.class).rows();
    }

    @Override
    public synchronized Answer submit(Command command) {
        if (commandsUntilOutage-- <= 0) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "no answer");
        }
        Answer answer = catalog.submit(command);
        takeSnapshots(
                catalog.tables().snapshots().rows().stream().filter(row -> !row.taken()).toList());
        if (losesNextReply) {
            losesNextReply = false;
            throw new StorageException(ErrorCode.UNAVAILABLE, "the reply was lost");
        }
        return answer;
    }

    private void takeSnapshots(List<SnapshotRow> planned) {
        planned.forEach(
                row -> catalog.submit(new Command.AcquireLease(row.volume(), COORDINATOR, false)));
        for (var stage : List.of(SnapshotGroup.Stage.READY, SnapshotGroup.Stage.HOLDING)) {
            planned.stream()
                    .filter(row -> row.group().isPresent())
                    .forEach(row ->
                            catalog.submit(
                                    new Command.AdvanceSnapshot(
                                            row.volume(), row.id(), epoch(row), stage)));
        }
        for (SnapshotRow row : planned) {
            List<ExtentCut> cuts =
                    volume(row).extents().stream()
                            .map(extent -> new ExtentCut(extent, epoch(row), 9))
                            .toList();
            catalog.submit(new Command.SnapshotTaken(row.volume(), row.id(), epoch(row), cuts));
        }
        planned.forEach(row ->
                catalog.submit(new Command.ReleaseLease(row.volume(), COORDINATOR, epoch(row))));
    }

    private VolumeRow volume(SnapshotRow snapshot) {
        return catalog.tables().volumes().get(snapshot.volume()).orElseThrow();
    }

    private long epoch(SnapshotRow snapshot) {
        return volume(snapshot).lease().epoch();
    }

    @Override
    public synchronized Answer ask(Query query) {
        if (failing.remove(query.getClass())) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "no answer");
        }
        return catalog.ask(query);
    }

    @Override
    public void close() {}
}
