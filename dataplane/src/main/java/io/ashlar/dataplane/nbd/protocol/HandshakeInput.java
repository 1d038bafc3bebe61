package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.ExportInfo;
import java.util.List;

/** An input to a handshake: a message from the client, or an answer from the volume directory. */
public sealed interface HandshakeInput {

    /** The client's flags, its first four bytes. */
    record ClientFlags(int flags) implements HandshakeInput {}

    /** An option with all its data. */
    @SuppressWarnings("ArrayRecordComponent") // read once, never compared
    record Option(int code, byte[] data) implements HandshakeInput {}

    /** An option whose data was too long and has been skipped. */
    record OversizedOption(int code) implements HandshakeInput {}

    /**
     * The client's input is not valid NBD, or an option is so long that it is treated as a
     * denial-of-service attack.
     */
    record Malformed(String reason) implements HandshakeInput {}

    /** Answers {@link HandshakeEffect.ListExports}. */
    record Listed(List<ExportInfo> exports) implements HandshakeInput {}

    /** Answers {@link HandshakeEffect.FindExport}. */
    record Found(ExportInfo export) implements HandshakeInput {}

    /** Answers {@link HandshakeEffect.AttachExport}. */
    record Attached(ExportInfo export) implements HandshakeInput {}

    /** Answers {@link HandshakeEffect.Forward}. */
    record Answered(List<String> lines) implements HandshakeInput {}

    /** Reports that a directory query failed. */
    record Failed(ErrorCode code, String message) implements HandshakeInput {}

    /** The server is closing. */
    record ShuttingDown() implements HandshakeInput {}
}
