package io.ashlar.dataplane.nvme.protocol;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Optional;

/**
 * The transport state of one connection, which carries one submission queue and its completion
 * queue. It parses and encodes PDUs, and holds the host to the size of the queue.
 */
public final class QueuePair {

    private final PduReader reader = new PduReader();
    private PduWriter writer = new PduWriter(Framing.INITIAL);
    private int id;

    /** Until Connect has stated the size, one command may be outstanding. */
    private int entries = 1;

    private long received;
    private int outstanding;
    private boolean retryDelays;

    /** Creates the state of a new connection. */
    public QueuePair() {}

    /** Consumes input until a PDU is complete, or returns empty when the input is used up. */
    public Optional<Pdu> next(ByteBuf in) {
        Optional<Pdu> pdu = reader.next(in);
        if (pdu.isPresent() && pdu.get() instanceof Command) {
            received++;
            if (++outstanding > entries) {
                return Optional.of(
                        new Violation(
                                FatalError.SEQUENCE,
                                0,
                                new byte[0],
                                "the host overfilled its queue"));
            }
        }
        return pdu;
    }

    /** Adopts the host's options, and returns the answer to its ICReq. */
    public byte[] initialize(Framing framing) {
        writer = new PduWriter(framing);
        return writer.initialized();
    }

    /** Adopts the id and size of the queue that a Connect command has created. */
    public void connected(Connect connect) {
        id = connect.queueId();
        entries = connect.entries();
    }

    /** Makes completions state a delay for retries, which the host has enabled (ACRE). */
    public void stateRetryDelays() {
        retryDelays = true;
    }

    /** Registers the array for a command's data, and returns the tag of the transfer. */
    public int expect(int commandId, byte[] into) {
        return reader.expect(commandId, into);
    }

    /** Returns the R2T for a transfer. */
    public byte[] readyToTransfer(int commandId, int tag, int length) {
        return writer.readyToTransfer(commandId, tag, length);
    }

    /** Completes a command, and returns the arrays to send, in order. */
    public List<byte[]> complete(int commandId, Completion completion) {
        outstanding--;
        return writer.completion(
                commandId, completion, id, (int) (received % entries), retryDelays);
    }
}
