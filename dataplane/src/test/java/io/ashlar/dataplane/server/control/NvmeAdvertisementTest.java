package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.NvmePort;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The server's row follows its configuration, whatever the metadata group supports. */
class NvmeAdvertisementTest {

    private static final Holder SELF = new Holder(new ServerId("s"), 1);
    private static final HostPort ADDRESS = new HostPort("10.0.0.1", 4420);

    private final Catalog catalog = new Catalog(new ClusterId(new UUID(1, 1)));
    private final MetadataClient client =
            ScriptedClient.around(catalog).answer(Command.class, this::submit);
    private final NvmeAdvertisement advertisement =
            new NvmeAdvertisement(client, SELF, () -> catalog.tables().servers().rows());
    private boolean supported = true;
    private int submitted;

    @BeforeEach
    void register() {
        catalog.submit(
                new Command.RegisterServer(
                        SELF.server(), new UUID(2, 2), 1, "zone", ADDRESS, ADDRESS, List.of()));
    }

    private Answer submit(Command command) {
        submitted++;
        if (!supported) {
            throw new StorageException(ErrorCode.WRONG_VERSION, "an unknown command");
        }
        return catalog.submit(command);
    }

    @Test
    void anOutdatedTableDoesNotTakeThePortAway() {
        NvmeAdvertisement outdated = new NvmeAdvertisement(client, SELF, List::of);
        outdated.run(Optional.of(ADDRESS));

        supported = false;
        outdated.run(Optional.of(ADDRESS));

        assertEquals(Optional.of(ADDRESS), outdated.port().map(port -> port.address()));
    }

    @Test
    void aServerWithoutNvmeSendsNothing() {
        advertisement.run(Optional.empty());
        assertEquals(0, submitted);
    }

    @Test
    void theAddressIsSentUntilTheGroupSupportsIt() {
        supported = false;
        advertisement.run(Optional.of(ADDRESS));
        assertTrue(advertisement.pending());
        assertEquals(Optional.empty(), advertisement.port());

        supported = true;
        advertisement.run(Optional.of(ADDRESS));
        assertEquals(Optional.of(new NvmePort(ADDRESS, 0)), advertisement.port());
        assertFalse(advertisement.pending());

        advertisement.run(Optional.of(ADDRESS));
        assertEquals(2, submitted);
    }

    @Test
    void theAddressOfAnEarlierProcessIsWithdrawn() {
        catalog.submit(new Command.AdvertiseNvme(SELF, Optional.of(ADDRESS)));
        advertisement.run(Optional.empty());
        assertEquals(Optional.empty(), catalog.tables().servers().rows().getFirst().nvme());
    }
}
