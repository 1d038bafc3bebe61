package io.ashlar.ops.replication;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Wait;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Changes the roles of all groups that are replicated with one remote. A group that fails does not
 * stop the others, and each call can be repeated.
 */
public final class SiteRoles {
    private static final int MAX_LISTED = 20;

    /** The groups that have the new role, and the reasons why the others do not. */
    public record Outcome(ReplicationReport.Listing changed, List<String> failures) {
        /** Throws unless all groups have the new role. */
        public void check() {
            if (!failures.isEmpty()) {
                throw refusal(
                        "%s of %s groups failed"
                                .formatted(
                                        failures.size(),
                                        failures.size() + changed.replications().size()),
                        failures);
            }
        }
    }

    private final ClusterAccess cluster;
    private final List<ReplicationRow> rows;

    /** The remote must be named if there are several, because the others may be running. */
    public SiteRoles(ClusterAccess cluster, Optional<String> remote) {
        this.cluster = cluster;
        this.rows =
                new ReplicationGroups(cluster)
                        .all().groups().stream()
                                .map(ReplicationView::row)
                                .filter(row -> remote.orElse(row.remote()).equals(row.remote()))
                                .toList();
        List<String> remotes =
                rows.stream().map(ReplicationRow::remote).distinct().sorted().toList();
        if (remotes.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "there is no replication group"
                            + remote.map(" with remote '%s'"::formatted).orElse(""));
        }
        if (remotes.size() > 1) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the groups have several remotes: add --remote with one of "
                            + String.join(", ", remotes));
        }
    }

    /** Demotes the primaries, and leaves the replicas alone. */
    public Outcome demote() {
        List<String> failures = new ArrayList<>();
        List<ReplicationReport> reports = new ArrayList<>();
        for (ReplicationRow row : rows) {
            if (row.state().role().offers()) {
                attempt(row.name(), failures, group -> reports.add(group.demote()));
            }
        }
        return new Outcome(new ReplicationReport.Listing(reports), failures);
    }

    /**
     * Refuses a forced promotion, with what each group would lose, unless the caller accepts that.
     * The oldest content comes first.
     */
    public void checkLoss(boolean accepted) {
        List<String> losses = new ArrayList<>();
        if (!accepted) {
            rows.stream()
                    .sorted(Comparator.comparingLong(row -> row.status().syncedMillis()))
                    .forEach(row -> attempt(row.name(), losses, group -> group.checkLoss(false)));
        }
        if (!losses.isEmpty()) {
            throw refusal("no group was promoted", losses);
        }
    }

    /** Requests all promotions before it waits for any, so that they run at the same time. */
    public Outcome promote(boolean force, Wait wait) {
        List<String> failures = new ArrayList<>();
        Map<String, RoleChanges.Begun> begun = new TreeMap<>();
        rows.forEach(row ->
                attempt(
                        row.name(),
                        failures,
                        group -> begun.put(row.name(), group.beginPromotion(force))));
        List<ReplicationReport> reports = new ArrayList<>();
        begun.forEach((name, promotion) ->
                attempt(
                        name,
                        failures,
                        group -> reports.add(group.awaitPromotion(promotion, wait))));
        return new Outcome(new ReplicationReport.Listing(reports), failures);
    }

    private void attempt(String name, List<String> failures, Consumer<RoleChanges> change) {
        try {
            change.accept(new RoleChanges(cluster, name));
        } catch (StorageException e) {
            failures.add(name + ": " + e.getMessage());
        }
    }

    private static StorageException refusal(String summary, List<String> reasons) {
        return new StorageException(
                ErrorCode.CONFLICT,
                reasons.stream()
                        .limit(MAX_LISTED)
                        .collect(
                                Collectors.joining(
                                        "\n  ",
                                        summary + ":\n  ",
                                        reasons.size() > MAX_LISTED
                                                ? "\n  see 'ashlar replication list' for the others"
                                                : "")));
    }
}
