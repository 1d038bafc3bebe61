package io.ashlar.dataplane.nbd.protocol;

/** The directory query that a handshake is waiting for, and the option that caused it. */
sealed interface PendingQuery {

    /** No query is pending. */
    record None() implements PendingQuery {}

    /** A query for all exports, caused by LIST. */
    record Exports() implements PendingQuery {}

    /** A request to attach an export, caused by EXPORT_NAME. */
    record ExportName(String name) implements PendingQuery {}

    /** A query for one export, caused by INFO or GO. */
    record Export(int option, ExportRequest request) implements PendingQuery {}

    /** An owner's request, caused by TAKE or a related option. */
    record Ownership(int option) implements PendingQuery {}

    /** A query for the coordinator of a volume, caused by SERVE_SOURCE. */
    record Source(SourceOffer offer) implements PendingQuery {}

    /** A query for one export, caused by LIST_META_CONTEXT or SET_META_CONTEXT. */
    record Contexts(int option, ContextRequest request) implements PendingQuery {}
}
