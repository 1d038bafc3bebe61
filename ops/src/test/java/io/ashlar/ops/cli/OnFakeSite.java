package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import tools.jackson.databind.JsonNode;

/** Runs commands against a {@link FakeSite} with three servers. */
public abstract class OnFakeSite extends CommandRunner {

    public static final long GIB = 1L << 30;
    public static final MasterId MASTER = new MasterId("2026", "0123456789abcdef");

    public final FakeSite site = new FakeSite(3);

    public OnFakeSite() {
        connector = InMemoryGroup.of(site);
        environment.put(Session.GROUP_VARIABLE, site.address.toString());
    }

    @AfterEach
    void releasePorts() throws IOException {
        site.releasePorts();
    }

    @Override
    public int run(String line) {
        return run(words(line));
    }

    public JsonNode json(int code, String line) throws IOException {
        return Json.MAPPER.readTree(ashlar(code, line + " -o json"));
    }

    /** Splits a line as a shell does, and fails if a shell would expand any of it. */
    public static String[] words(String line) {
        assertTrue(line.matches("(\\\\.|[\\w @%+=:,./~-])*"), () -> "not safe in a shell: " + line);
        return Pattern.compile("(\\\\.|[^ ])+")
                .matcher(line)
                .results()
                .map(word -> word.group().replaceAll("\\\\(.)", "$1"))
                .toArray(String[]::new);
    }

    public void create(String name, int mirrors) {
        ashlar("volume create %s --size 1GiB --mirrors %d".formatted(name, mirrors));
    }

    public void createEncrypted(String name, int mirrors) {
        site.changeAll(server -> server.keys.add(MASTER));
        WrappedKey key = new WrappedKey(UUID.randomUUID(), MASTER, "c2VhbGVk");
        site.submit(
                new Command.CreateVolume(
                        UUID.randomUUID(),
                        name,
                        GIB,
                        0,
                        new VolumePolicy(mirrors, 1).withKey(Optional.of(key))));
    }

    /** Creates a clone with one mirror, on a server that has no mirror of its parent. */
    public void cloneElsewhere(String parent, String clone) {
        ashlar("snapshot create %s@s".formatted(parent));
        ashlar("snapshot clone %s@s %s --mirrors 1".formatted(parent, clone));
        assertFalse(site.view(parent).servers().containsKey(new ServerId(site.holder(clone, 0))));
    }

    /** All servers lose power, and all but server-3 return. */
    public void loseTheSite() {
        site.cutPower("server-1", "server-2", "server-3");
        site.start("server-1");
        site.start("server-2");
    }
}
