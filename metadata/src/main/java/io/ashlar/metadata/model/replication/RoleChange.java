package io.ashlar.metadata.model.replication;

/** What an operator can ask of a replication group. */
public enum RoleChange {
    DEMOTE,
    PROMOTE,
    FORCE_PROMOTE,
    REJOIN
}
