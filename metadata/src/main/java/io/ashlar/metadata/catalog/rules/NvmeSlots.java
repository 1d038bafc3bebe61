package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.BitSet;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Finds a free NVMe slot. Slots are assigned in a cycle, so that one is reused as late as possible:
 * a host that still retries a removed server refuses a new path with the same controller id. Events
 * are applied with this rule, so it must never change.
 */
public final class NvmeSlots {

    private NvmeSlots() {}

    /** Returns the slot that a server has or would get; empty if all are taken by others. */
    public static OptionalInt of(TablesView tables, ServerRow server) {
        if (server.nvme().isPresent()) {
            return OptionalInt.of(server.nvme().get().slot());
        }
        BitSet taken = new BitSet();
        tables.servers().scan((_, row) -> row.nvme().ifPresent(port -> taken.set(port.slot())));
        int first = tables.cluster().nextNvmeSlot();
        return IntStream.range(0, NvmePort.SLOTS)
                .map(i -> Math.floorMod(first + i, NvmePort.SLOTS))
                .filter(slot -> !taken.get(slot))
                .findFirst();
    }
}
