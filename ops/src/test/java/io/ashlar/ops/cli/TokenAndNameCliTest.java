package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.action.Tokens;
import io.ashlar.ops.cli.session.Session;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the commands for tokens, renaming and labels against an in-memory metadata group. */
class TokenAndNameCliTest {

    private static final Holder SERVER = new Holder(new ServerId("server-1"), 7);
    private static final VolumeId DB = new VolumeId(1);

    private long now = 1_800_000_000_000L;
    private final Catalog catalog =
            new Catalog(new ClusterId(new UUID(1, 2)), Duration.ofSeconds(2), () -> now);
    private String out = "";
    private String err = "";

    @BeforeEach
    void oneVolume() {
        catalog.submit(
                new Command.RegisterServer(
                        SERVER.server(),
                        new UUID(3, 1),
                        SERVER.nonce(),
                        "zone",
                        new HostPort("127.0.0.1", 7001),
                        new HostPort("127.0.0.1", 8001),
                        List.of(
                                new Command.OfferedDevice(
                                        new DeviceId(new UUID(4, 1)), "/disk", 1L << 40))));
        catalog.ask(
                new Query.Heartbeat(
                        SERVER.server(),
                        SERVER.nonce(),
                        ServerReport.NONE.withAbilities(ServerReport.ABILITIES)));
        succeeds("volume create db --size 1GiB --mirrors 1");
    }

    private int run(String line) {
        StringWriter printed = new StringWriter();
        StringWriter errors = new StringWriter();
        String[] words = line.split(" ");
        int code =
                Ashlar.commandLine(
                                InMemoryGroup.of(catalog),
                                Map.of(Session.GROUP_VARIABLE, "127.0.0.1:6001"),
                                new PrintWriter(printed, true),
                                new PrintWriter(errors, true),
                                words)
                        .execute(words);
        out = printed.toString();
        err = errors.toString();
        return code;
    }

    private String succeeds(String line) {
        assertEquals(0, run(line), () -> err);
        return out;
    }

    private void fails(String reason, String line) {
        assertEquals(1, run(line), () -> out + err);
        assertContains(reason, err);
    }

    private JsonNode json(String line) throws IOException {
        return new ObjectMapper().readTree(succeeds(line));
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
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
                "ci volumes d 1/3 1GiB/4GiB 2027-", succeeds("token list").replaceAll(" +", " "));
        assertFalse(succeeds("token list --json").contains(row.hash()));

        assertNotEquals(
                secret,
                json("token create brief --role viewer --expires 1h --json")
                        .path("secret")
                        .asText(secret));
        now += Duration.ofHours(1).toMillis();
        assertTrue(json("token list --json").at("/tokens/0/expired").asBoolean());
        fails("cannot have a prefix", "token create root --role admin --prefix d");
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
        assertContains("token ci was created, valid until 2027-", out);
        assertContains("token ci: volume db was published to vm", out);
        assertContains("token ci: volume db was renamed to new", out);
        assertContains("token ci was revoked", out);
    }

    @Test
    void renameSaysWhatKeepsTheOldName() throws IOException {
        catalog.submit(new Command.AcquireLease(DB, SERVER, false));
        catalog.submit(
                new Command.RecordBackup(
                        new BackupRow(DB, new SnapshotId(1), now, "/store", "b"), 0, 0));
        assertEquals(
                List.of("former-names", "backups"),
                json("-o json volume rename db new").path("problems").findValuesAsText("kind"));
        assertContains("reserved for NBD clients\ndb", succeeds("volume show new"));
        fails("was renamed to 'new'", "volume show db");
        fails("in use on server 'server-1'", "volume rename new new --force");

        catalog.submit(new Command.ReleaseLease(DB, SERVER, 1));
        assertFalse(succeeds("volume rename new new --force").contains("warning"), out);
        succeeds("volume create db --size 1GiB --mirrors 1");
    }

    @Test
    void labelsAreShownAndSelectVolumes() throws IOException {
        succeeds("volume create a --size 1GiB --mirrors 1");
        succeeds("volume label a tier=gold");
        succeeds("volume label db tier=gold old=1 url=a=b-");
        assertEquals("tier=gold\nurl=a=b-\n", succeeds("volume label db old-"));
        assertContains("labels\ntier=gold\n", succeeds("volume show db"));

        JsonNode listed = json("-o json volume list --label tier=gold --label url=a=b- --limit 1");
        assertEquals(List.of("db"), listed.findValuesAsText("name"));
        assertEquals("gold", listed.at("/volumes/0/labels/tier").asText());
        fails("is not KEY=VALUE", "volume label db tier");
        fails("given twice", "volume label db k=1 k=2");
        fails("is not KEY=VALUE", "volume list --label tier");
    }
}
