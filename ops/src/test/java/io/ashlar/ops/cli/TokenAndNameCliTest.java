package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.cluster.Tokens;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests the commands for tokens, renaming and labels against an in-memory metadata group. */
class TokenAndNameCliTest extends CommandRunner {

    private static final VolumeId DB = new VolumeId(1);

    private long now = 1_800_000_000_000L;
    private final MemoryCluster catalog = new MemoryCluster(() -> now);

    @BeforeEach
    void oneVolume() {
        connectTo(catalog);
        catalog.addServer(1);
        succeeds("volume create db --size 1GiB --mirrors 1");
    }

    @Test
    void aSecretIsPrintedOnceAndStoredAsAHash() throws IOException {
        String secret =
                succeeds(
                                "token create ci --role volumes --prefix d --quota-bytes 4GiB --quota-volumes 3")
                        .strip();
        assertTrue(secret.matches("ashlar_[0-9a-f]{64}"), secret);
        assertEquals("", err);
        TokenRow row = catalog.tables().tokens().rows().getFirst();
        assertEquals(Tokens.hash(secret), row.hash());
        assertEquals(now + Duration.ofDays(90).toMillis(), row.expiresAtMillis());
        assertContains(
                succeeds("token list").replaceAll(" +", " "), "ci volumes d 1/3 1GiB/4GiB 2027-");
        assertFalse(succeeds("token list --json").contains(row.hash()));

        assertNotEquals(
                secret,
                json("token create brief --role viewer --expires 1h --json")
                        .path("secret")
                        .asString(secret));
        now += Duration.ofHours(1).toMillis();
        assertTrue(json("token list --json").at("/tokens/0/expired").asBoolean());
        fails("cannot have a prefix", "token create root --role admin --prefix d");
    }

    /** Asks for the renewals, as the API does for tokens in use, and returns the valid tokens. */
    private List<String> validAfterUse(int days) {
        now += Duration.ofDays(days).toMillis();
        return catalog.tables().tokens().rows().stream()
                .map(token -> new Tokens(catalog).renew(token.name(), false))
                .filter(token -> !token.expired(now))
                .map(TokenRow::name)
                .toList();
    }

    @Test
    void useRenewsATokenUnlessItsExpiryIsFixedOrHasPassed() {
        succeeds("token create pve --role volumes");
        succeeds("token create site --role replication --remote b");
        succeeds("token create root --role admin");
        succeeds("token create guest --role volumes --expires 90d");
        succeeds("token create trial --role replication --remote c --expires 100d");
        assertEquals(List.of("pve", "site", "root", "guest", "trial"), validAfterUse(89));
        assertEquals(List.of("pve", "site"), validAfterUse(89));

        succeeds("token renew guest");
        assertEquals(List.of("pve", "site", "guest"), validAfterUse(89));
        succeeds("token revoke site");
        fails("no token 'site'", "token renew site");
        assertEquals(List.of("pve", "guest"), validAfterUse(89));
        assertContains(succeeds("token list"), "if unused");
        assertEquals(List.of(), validAfterUse(90));
    }

    @Test
    void eventsNameTheToken() throws IOException {
        long token = json("token create ci --role volumes --json").path("id").asLong();
        for (Command command :
                List.of(
                        new Command.PublishVolume("db", "vm", false, false),
                        new Command.RenameVolume("db", "new", false))) {
            catalog.submit(
                    new Command.OnBehalf(token, Optional.empty(), Optional.empty(), command));
        }
        succeeds("token revoke ci");
        fails("no token 'ci'", "token revoke ci");

        succeeds("events");
        assertContains(out, "token ci was created, valid until 2027-");
        assertContains(out, "token ci: volume db was published to vm");
        assertContains(out, "token ci: volume db was renamed to new");
        assertContains(out, "token ci was revoked");
    }

    @Test
    void renameSaysWhatKeepsTheOldName() throws IOException {
        catalog.submit(new Command.AcquireLease(DB, catalog.process(1), false));
        catalog.submit(
                new Command.RecordBackup(
                        new BackupRow(DB, new SnapshotId(1), now, "/store", "b", List.of()), 0, 0));
        assertEquals(
                List.of("former-names", "backups"),
                json("-o json volume rename db new").path("problems").findValuesAsString("kind"));
        assertContains(succeeds("volume show new"), "reserved for NBD clients\ndb");
        fails("was renamed to 'new'", "volume show db");
        fails("in use on server 'server-1'", "volume rename new new --force");

        catalog.submit(new Command.ReleaseLease(DB, catalog.process(1), 1));
        assertFalse(succeeds("volume rename new new --force").contains("warning"), out);
        succeeds("volume create db --size 1GiB --mirrors 1");
    }

    @Test
    void labelsAreShownAndSelectVolumes() throws IOException {
        succeeds("volume create a --size 1GiB --mirrors 1");
        succeeds("volume label a tier=gold");
        succeeds("volume label db tier=gold old=1 url=a=b-");
        assertEquals("tier=gold\nurl=a=b-\n", succeeds("volume label db old-"));
        assertContains(succeeds("volume show db"), "labels\ntier=gold\n");

        JsonNode listed = json("-o json volume list --label tier=gold --label url=a=b- --limit 1");
        assertEquals(List.of("db"), listed.findValuesAsString("name"));
        assertEquals("gold", listed.at("/volumes/0/labels/tier").asString());
        fails("is not KEY=VALUE", "volume label db tier");
        fails("given twice", "volume label db k=1 k=2");
        fails("is not KEY=VALUE", "volume list --label tier");
    }
}
