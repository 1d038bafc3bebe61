package io.ashlar.ops.api.route;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;

/**
 * Which tokens may use a route or a query. A token with a prefix is also limited to the volumes
 * under it.
 */
public enum Access {
    READ("the role viewer or a higher one"),
    READ_CLUSTER("a token without a prefix"),
    CHANGE_VOLUMES("the role volumes, operator or admin"),
    OPERATE("the role operator or admin"),
    CHANGE_CLUSTER("the role admin"),
    REPLICATE("the role replication");

    private final String requirement;

    Access(String requirement) {
        this.requirement = requirement;
    }

    String requirement() {
        return requirement;
    }

    /**
     * Throws a {@code StorageException} with the code {@code DENIED} if the token is not enough.
     */
    public void check(TokenRow token) {
        boolean allowed =
                switch (this) {
                    case READ -> token.role().includes(Role.VIEWER);
                    case REPLICATE -> token.role().includes(Role.REPLICATION);
                    case READ_CLUSTER -> token.prefix().isEmpty();
                    case CHANGE_VOLUMES -> token.role().includes(Role.VOLUMES);
                    case OPERATE -> token.role().includes(Role.OPERATOR);
                    case CHANGE_CLUSTER -> token.role().includes(Role.ADMIN);
                };
        if (!allowed) {
            throw new StorageException(
                    ErrorCode.DENIED,
                    "token '%s' may not do this: the request needs %s"
                            .formatted(token.name(), requirement));
        }
    }

    /**
     * Returns the access that a route needs for a query. The answers to those that are listed here
     * have secrets or paths, so a route may show only parts of them.
     */
    static Access of(Query query) {
        return switch (query) {
            case Query.ListStores _, Query.ReadStore _, Query.ListProtectedStores _ -> READ;
            case Query.ListTokens _, Query.ListHostKeys _ -> READ;
            case Query.ListRewrites _, Query.CompareSettings _ -> READ;
            case Query.ListSources _, Query.ListRemotes _ -> READ_CLUSTER;
            default -> ofRelayed(query);
        };
    }

    /** Returns the access that a token's own query needs, and refuses one that none may send. */
    static Access ofRelayed(Query query) {
        return switch (query) {
            case Query.ShowVersions _,
                    Query.ShowDeletion _,
                    Query.ShowEncryption _,
                    Query.ShowStatus _,
                    Query.ListServers _,
                    Query.ShowUsage _,
                    Query.ShowHistory _,
                    Query.ListOperations _ ->
                    READ;
            case Query.ReadNews _, Query.ReadOlderNewsPage _ -> READ;
            case Query.ListVolumes _,
                    Query.ListDeletedVolumes _,
                    Query.ShowVolume _,
                    Query.ReadVolume _,
                    Query.ReadIdentity _,
                    Query.ListHostPaths _,
                    Query.ShowConditions _,
                    Query.ListClients _,
                    Query.ShowContents _,
                    Query.ShowCompression _,
                    Query.ShowVolumeUsage _ ->
                    READ;
            case Query.ReadSnapshot _,
                    Query.ListSnapshots _,
                    Query.AwaitSnapshots _,
                    Query.FindSnapshots _,
                    Query.ListReplications _ ->
                    READ;
            case Query.ListSchedules _,
                    Query.ListJobs _,
                    Query.ListCalendars _,
                    Query.ListDrills _,
                    Query.ListAppliedSchedules _,
                    Query.ListSelectors _ ->
                    READ;
            case Query.CountOutages _,
                    Query.ReadAudit _,
                    Query.ShowBalance _,
                    Query.ShowMaintenance _,
                    Query.ShowServerPaths _,
                    Query.ListMachines _,
                    Query.ListScheduleProblems _ ->
                    READ_CLUSTER;
            case Query.WantReconnect _, Query.WantHandover _ -> CHANGE_VOLUMES;
            default -> throw refusal(query);
        };
    }

    static StorageException refusal(Query query) {
        return refusal("the request " + query.getClass().getSimpleName());
    }

    /** Returns the error for something that no token may send. */
    public static StorageException refusal(String what) {
        return new StorageException(
                ErrorCode.DENIED,
                "the API does not accept %s: run the command on a machine of the cluster"
                        .formatted(what));
    }

    /**
     * Returns a volume's name after checking that the token may use it, whether it exists or not.
     */
    static String volume(TokenRow token, String name) {
        if (!token.covers(Call.name("volume", name))) {
            throw new StorageException(
                    ErrorCode.DENIED,
                    "token '%s' may use only volumes whose names start with '%s'"
                            .formatted(token.name(), token.prefix()));
        }
        return name;
    }
}
