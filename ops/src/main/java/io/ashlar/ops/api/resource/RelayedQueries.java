package io.ashlar.ops.api.resource;

import static io.ashlar.ops.api.route.Access.CHANGE_VOLUMES;
import static io.ashlar.ops.api.route.Access.READ;
import static io.ashlar.ops.api.route.Access.READ_CLUSTER;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.ops.action.NamedStores;
import io.ashlar.ops.api.route.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The metadata queries that the command line may send with a token. The metadata group knows no
 * token for a query, so this class selects the rows that one with a prefix may see. {@link
 * AnswerRedaction} then hides fields within them.
 */
final class RelayedQueries {
    private final Call call;
    private final ApiSettings settings;
    private final TenantQueries tenant;
    private final RelayRules<Query> rules;

    RelayedQueries(Call call, ApiSettings settings) {
        this.settings = settings;
        this.call = call;
        this.tenant = new TenantQueries(call);
        this.rules = new RelayRules<>(call.token());
        allowCluster();
        allowVolumes();
        allowProtection();
    }

    RelayRules<Query> rules() {
        return rules;
    }

    private void allowCluster() {
        rules.allow(Query.ShowFeatureLevel.class, READ, this::ask);
        rules.allow(Query.ShowDeletion.class, READ, this::ask);
        rules.allow(Query.CountOutages.class, READ_CLUSTER, this::ask);
        rules.allow(Query.ShowBalance.class, READ_CLUSTER, this::ask);
        rules.allow(Query.ShowMaintenance.class, READ_CLUSTER, this::ask);
        rules.allow(Query.ShowServerPaths.class, READ_CLUSTER, this::ask);
        rules.allow(Query.ListMachines.class, READ_CLUSTER, this::ask);
        scoped(Query.ShowStatus.class, tenant::status);
        scoped(Query.ListServers.class, tenant::servers);
        scoped(Query.ShowUsage.class, tenant::usage);
        scoped(Query.ReadNews.class, tenant::events);
        Answer none = new Answer.News(List.of(), 0); // ReadNews includes the older events
        scoped(Query.ReadOlderNews.class, _ -> none);
        scoped(Query.ReadOlderNewsPage.class, _ -> none);
        scoped(Query.ListOperations.class, tenant::operations);
    }

    private void allowVolumes() {
        scoped(Query.ListVolumes.class, tenant::volumes);
        scoped(
                Query.ListDeletedVolumes.class,
                q ->
                        ask(
                                new Query.ListDeletedVolumes(
                                        tenant.narrow(q.prefix()), q.after(), q.limit())));
        scoped(Query.ShowVolume.class, tenant::volumeByName);
        scoped(Query.ReadVolume.class, q -> tenant.about(q.volume(), q));
        scoped(Query.ReadSnapshot.class, q -> tenant.about(q.volume(), q));
        scoped(Query.ReadIdentity.class, q -> tenant.about(q.volume(), q));
        scoped(Query.ListHostPaths.class, q -> tenant.about(q.volume(), q));
        scoped(
                Query.ShowConditions.class,
                q -> ask(new Query.ShowConditions(tenant.own(q.volumes()), q.level())));
        scoped(Query.ListClients.class, q -> ask(new Query.ListClients(tenant.own(q.volumes()))));
        scoped(Query.ShowContents.class, q -> ask(new Query.ShowContents(tenant.own(q.volumes()))));
        scoped(
                Query.ShowCompression.class,
                q -> ask(new Query.ShowCompression(tenant.own(q.volumes()))));
        scoped(
                Query.ShowVolumeUsage.class,
                q -> ask(new Query.ShowVolumeUsage(tenant.own(q.volumes()))));
        // These two queries have effects.
        rules.allow(
                Query.WantReconnect.class,
                CHANGE_VOLUMES,
                q -> ask(new Query.WantReconnect(call.volume(q.volume()), q.number())));
        rules.allow(
                Query.WantHandover.class,
                CHANGE_VOLUMES,
                q -> {
                    VolumeRoutes.recordHandover(call, call.volume(q.volume()));
                    return ask(q);
                });
    }

    private void allowProtection() {
        scoped(Query.ListSnapshots.class, tenant::snapshots);
        scoped(Query.AwaitSnapshots.class, tenant::snapshotGroup);
        scoped(
                Query.FindSnapshots.class,
                q ->
                        ask(
                                new Query.FindSnapshots(
                                        tenant.narrow(q.prefix()), q.id(), q.after(), q.most())));
        scoped(Query.ListSchedules.class, tenant::snapshotSchedules);
        rules.allow(Query.ListStores.class, READ, _ -> stores());
        scoped(Query.ListJobs.class, tenant::backupSchedules);
        scoped(Query.ListCalendars.class, tenant::calendars);
        scoped(Query.ListDrills.class, tenant::drills);
        scoped(Query.ListAppliedSchedules.class, q -> tenant.about(q.volume(), q));
        scoped(Query.ListSelectors.class, _ -> new Answer.Selectors(List.of(), List.of(), false));
        scoped(Query.ListReplications.class, tenant::replications);
        rules.allow(Query.ListScheduleProblems.class, READ_CLUSTER, this::ask);
    }

    /** Allows a query, which {@code forPrefix} answers if the token has a prefix. */
    private <Q extends Query> void scoped(Class<Q> type, Function<Q, Answer> forPrefix) {
        rules.allow(
                type,
                READ,
                query -> call.token().prefix().isEmpty() ? ask(query) : forPrefix.apply(query));
    }

    /** Lists the stores that the token can name, which include this instance's own. */
    private Answer stores() {
        List<StoreRow> registered = new NamedStores(call.cluster()).list();
        List<StoreRow> rows = new ArrayList<>();
        settings.offered(call)
                .byName()
                .forEach((name, store) -> {
                    boolean encrypted =
                            StoreReference.name(store.keySource())
                                    .map(known ->
                                            registered.stream()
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
                                    ""));
                });
        return new Answer.NamedStores(rows);
    }

    private Answer ask(Query query) {
        return call.cluster().ask(query);
    }
}
