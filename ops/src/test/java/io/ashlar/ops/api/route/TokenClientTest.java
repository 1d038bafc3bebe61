package io.ashlar.ops.api.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.ops.cluster.Tokens;
import io.ashlar.ops.testing.MemoryCluster;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Sends every type of command and query with each kind of token, about another user's volume. */
class TokenClientTest {
    private static final String FOREIGN = "b-secret";

    private static final String REFUSED_QUERIES =
            """
            CompareSettings CopyTables Heartbeat ListHolds ListInSyncMirrors ListMirrors
            ListNeglected ListOverrideCandidates ListProtectedStores ListPublished ListRemotes
            ListReplanned ListRewrites ListTokens ListUnusedLeases NextDrill
            ReadStore ReportPaths ReportSizes RunnerHeartbeat SelectNeededMirrors ShowSpace
            ListHostKeys ListReceivers ReportClients ShowAvoided ListSources NodeHeartbeat ShowNode
            ReportProblems ListStores
            """;

    private final MemoryCluster cluster = MemoryCluster.takingSnapshots();
    private final VolumeId foreign = cluster.create(FOREIGN, 3).volume().id();
    private final TokenClient admin = client("admin", Role.ADMIN, "");
    private final TokenClient viewer = client("viewer", Role.VIEWER, "");
    private final TokenClient tenant = client("tenant", Role.VOLUMES, "a-");
    private final TokenClient remote =
            client("remote", Role.REPLICATION, RemoteRow.tokenPrefix("dr"));

    private TokenClient client(String name, Role role, String prefix) {
        cluster.token(name, role, prefix, Quota.NONE);
        TokenRow token =
                new Tokens(cluster)
                        .list().tokens().stream()
                                .filter(row -> row.name().equals(name))
                                .findAny()
                                .orElseThrow();
        return new TokenClient(cluster, Optional.empty(), token);
    }

    private static boolean isDenied(Answer answer) {
        return answer instanceof Answer.Rejected why && why.code() == ErrorCode.DENIED;
    }

    private List<String> deniedQueries(TokenClient client) {
        return all(Query.class).stream()
                .filter(query -> isDenied(client.ask(query)))
                .map(query -> query.getClass().getSimpleName())
                .sorted()
                .toList();
    }

    @Test
    void everyQueryIsAllowedOrListedAsRefused() {
        assertEquals(
                Stream.of(REFUSED_QUERIES.strip().split("\\s+")).sorted().toList(),
                deniedQueries(admin));
    }

    @Test
    void aViewerMaySendNoQueryThatHasAnEffect() {
        List<String> more = new ArrayList<>(deniedQueries(viewer));
        more.removeAll(deniedQueries(admin));
        assertEquals(List.of("WantHandover", "WantReconnect"), more);
    }

    @Test
    void theTokenOfARemoteMaySendNoQuery() {
        assertEquals(all(Query.class).size(), deniedQueries(remote).size());
    }

    @Test
    void noQueryTellsATenantOfAnotherVolume() {
        cluster.snapshot(FOREIGN, "secret", 0);
        cluster.schedule(FOREIGN, "/secret", 0);
        cluster.report(1, List.of(new ServerReport.VolumeUse(FOREIGN, 1, 1, 1, 1, 1, 0, 0)));
        int telling = 0;
        for (Query query : all(Query.class)) {
            String seen = tenant.ask(query).toString();
            assertFalse(seen.contains("secret"), query + ": " + seen);
            telling += admin.ask(query).toString().contains("secret") ? 1 : 0;
        }
        assertTrue(telling >= 5, "only " + telling + " queries find the volume");
    }

    @Test
    void aVolumeThatLeavesThePrefixDuringARequestIsNotFound() {
        Query read = new Query.ReadVolume(cluster.create("a-mine", 3).volume().id());
        assertTrue(tenant.ask(read) instanceof Answer.Volume);

        cluster.submit(new Command.RenameVolume("a-mine", "b-theirs", false), Answer.Volume.class);

        assertTrue(
                tenant.ask(read) instanceof Answer.Rejected why
                        && why.code() == ErrorCode.NOT_FOUND);
    }

    @Test
    void aRepeatedQueryForAHandoverHasOneEvent() {
        int before = cluster.events().size();

        var _ = admin.ask(new Query.WantHandover(FOREIGN, Optional.empty()));
        var _ = admin.ask(new Query.WantHandover(FOREIGN, Optional.empty()));

        assertEquals(before + 1, cluster.events().size());
    }

    @Test
    void noCommandOfAViewerOrOfAnotherUserIsAccepted() {
        for (Command command : all(Command.class)) {
            assertTrue(isDenied(viewer.submit(command)), command::toString);
            assertTrue(isDenied(remote.submit(command)), command::toString);
            // These two clean up after a job, and find nothing to remove here.
            if (!(command instanceof Command.ReleaseHold
                    || command instanceof Command.RemoveSource)) {
                assertTrue(isDenied(tenant.submit(command)), command::toString);
            }
        }
    }

    private <T> List<T> all(Class<T> kind) {
        return Stream.of(kind.getPermittedSubclasses())
                .map(type -> kind.cast(Objects.requireNonNull(sample(type), type.getName())))
                .toList();
    }

    /** Returns a value that names the foreign volume; null if its constructor refuses that. */
    private @Nullable Object sample(Type type) {
        if (type instanceof ParameterizedType generic) {
            Stream<Object> item = Stream.ofNullable(sample(generic.getActualTypeArguments()[0]));
            return switch (((Class<?>) generic.getRawType()).getSimpleName()) {
                case "List" -> item.toList();
                case "Set" -> Set.of();
                case "Map" -> Map.of();
                default -> Optional.empty();
            };
        }
        Class<?> plain = (Class<?>) type;
        return switch (plain.getSimpleName()) {
            case "String" -> FOREIGN;
            case "VolumeId" -> foreign;
            case "int" -> 1;
            case "long", "Long" -> 1L;
            case "double" -> 0.0;
            case "boolean" -> true;
            case "UUID" -> new UUID(0, 1);
            case "Duration" -> Duration.ofHours(1);
            case "Period" -> Period.parse("1d");
            case "VolumeSelection" -> VolumeSelection.ALL;
            case "Command" -> sample(Command.CreateVolume.class);
            case String _ when plain.isEnum() -> plain.getEnumConstants()[0];
            case String _ when plain.isRecord() -> construct(plain);
            default -> null;
        };
    }

    private @Nullable Object construct(Class<?> type) {
        List<RecordComponent> fields = List.of(type.getRecordComponents());
        try {
            return type.getConstructor(
                            fields.stream().map(RecordComponent::getType).toArray(Class<?>[]::new))
                    .newInstance(
                            fields.stream().map(field -> sample(field.getGenericType())).toArray());
        } catch (ReflectiveOperationException _) {
            return null;
        }
    }
}
