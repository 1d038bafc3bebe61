package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MachineNqn;
import io.ashlar.dataplane.nvme.auth.HostKey;
import io.ashlar.dataplane.nvme.auth.HostKeys;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.metadata.model.HostKeyStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the table of host keys with and without the sealing key and the metadata group. */
class HostKeyCacheTest {

    private static final String HOST = "nqn.host";
    private static final HostKeys REFUSED = new HostKeys(List.of(), List.of(), true);

    private final HostKey key = HostKey.generate();
    private final Notices notices = new Notices();
    private final Path file;
    private final String sealed;
    private final HostKeyCache cache;
    private Answer answer = new Answer.Rejected(ErrorCode.UNAVAILABLE, "no leader");
    private long changes;
    private int queries;
    private int notifications;

    HostKeyCacheTest(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve(SealingKey.FILE), SealingKey.generate());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        sealed = key.seal(SealingKey.in(directory).orElseThrow(), HOST);
        MetadataClient client =
                ScriptedClient.NONE.answer(
                        Query.ListHostKeys.class,
                        _ -> {
                            queries++;
                            return answer;
                        });
        cache = new HostKeyCache(client, notices, Optional.of(directory));
        cache.onChange(() -> notifications++);
    }

    private void poll(Answer next) {
        answer = next;
        notices.heard(Optional.of(new Notice(false, ++changes, 0)));
        cache.poll();
    }

    private Answer table(String host, boolean required) {
        return new Answer.HostKeyList(
                List.of(new HostKeyRow(host, "", sealed, Optional.empty(), required)),
                Optional.empty(),
                7);
    }

    @Test
    void asksOnlyAfterAChangeAndKeepsItsKeysDuringAnOutage() {
        Answer outage = answer;
        assertThrows(StorageException.class, cache::poll);
        assertFalse(cache.isLoaded());
        poll(table(HOST, false));
        cache.poll();
        assertEquals(2, queries);
        assertThrows(StorageException.class, () -> poll(outage));
        assertEquals(new HostKeys(List.of(key.tls()), List.of(), false), cache.keysOf(HOST));
        poll(table(HOST, true));
        poll(table(HOST, true));
        assertEquals(1, cache.keysOf(HOST).chap().size());
        assertEquals(2, notifications);
    }

    @Test
    void refusesAHostUntilTheSealingKeyAppears() throws IOException {
        Path away = Files.move(file, file.resolveSibling("away"));
        poll(table(HOST, true));
        assertEquals(REFUSED, cache.keysOf(HOST));
        assertEquals(new HostKeyStatus(7, 1), cache.status());
        assertTrue(cache.due());
        Files.move(away, file);
        cache.poll();
        assertEquals(List.of(key.tls()), cache.keysOf(HOST).tls());
        assertFalse(cache.due());
    }

    @Test
    void aKeyDoesNotWorkInTheRowOfAnotherHost() {
        poll(table("nqn.other", true));
        assertEquals(REFUSED, cache.keysOf("nqn.other"));
    }

    @Test
    void aMachineWithoutAKeyIsNeverOpen() {
        poll(new Answer.HostKeyList(List.of(), Optional.empty(), 7));
        assertTrue(cache.isLoaded());
        assertEquals(HostKeys.NONE, cache.keysOf(HOST));
        assertEquals(REFUSED, cache.keysOf(MachineNqn.of("removed")));
    }
}
