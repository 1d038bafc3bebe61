package io.ashlar.dataplane.nbd.protocol;

/** What a handshake has asked the directory, and for which option. */
sealed interface PendingQuery {

    /** Nothing. */
    record None() implements PendingQuery {}

    /** All exports, for LIST. */
    record Exports() implements PendingQuery {}

    /** An attachment, for EXPORT_NAME. */
    record ExportName(String name) implements PendingQuery {}

    /** One export, for INFO or GO. */
    record Export(int option, ExportRequest request) implements PendingQuery {}

    /** One export, for LIST_META_CONTEXT or SET_META_CONTEXT. */
    record Contexts(int option, ContextRequest request) implements PendingQuery {}
}
