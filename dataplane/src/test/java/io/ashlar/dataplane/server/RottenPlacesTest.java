package io.ashlar.dataplane.server;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.store.log.Damage;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentRow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Flips one bit in each kind of on-disk structure of a server's device, each under its own volume.
 * Clients must read what they wrote, and the server's mirror must end up correct. {@code
 * DamagedPlacesTest} checks the same at the device level.
 */
@Timeout(120)
@Tag("long")
class RottenPlacesTest {

    private static final String VICTIM = "server-1";
    private static final String WRITER = "server-2";

    /**
     * More pages change than may differ from what is stored: a checkpoint comes on the way, and
     * another when they change again.
     */
    private static final int PAGES = 140;

    private static final int PAGE = Blocks.PER_PAGE << Blocks.SHIFT;
    private static final int RUN = 5 << Blocks.SHIFT;
    private static final int LATER = 20;

    /** Found only by reading, and repaired in place: {@code PAYLOAD} and {@code OLD_PAYLOAD}. */
    private static final int ROTTEN_PAYLOADS = 2;

    @TempDir private static Path directory;
    @AutoClose private static TestCluster cluster;
    private static final Map<Damage, DeviceRow> BEFORE = new EnumMap<>(Damage.class);
    private static final Map<Damage, DeviceRow> AFTER = new EnumMap<>(Damage.class);
    private static final Map<Damage, String> WRONG = new EnumMap<>(Damage.class);

    @BeforeAll
    static void damageAndReturn() throws Exception {
        cluster = new TestCluster(directory, RottenPlacesTest::setUp);
        for (Damage damage : Damage.values()) {
            cluster.createVolume(volume(damage), (long) PAGES * PAGE);
            write(damage);
            BEFORE.put(damage, device(damage));
        }
        Command soon = new Command.Configure(new ClusterSettings(0, Duration.ofSeconds(1)));
        cluster.done(soon);

        cluster.stop(VICTIM);
        for (Map.Entry<Damage, DeviceRow> e : BEFORE.entrySet()) {
            e.getKey().to(Path.of(e.getValue().path()));
        }
        cluster.start(VICTIM);

        for (Damage damage : Damage.values()) {
            try (NbdClient client = cluster.connect(VICTIM, volume(damage))) {
                read(damage, client);
            }
        }
        for (Damage damage : Damage.values()) {
            awaitThreeInSync(damage);
            AFTER.put(damage, device(damage));
        }
        Map<Damage, NbdClient> clients = new EnumMap<>(Damage.class);
        for (Damage damage : Damage.values()) {
            awaitFree(damage);
            NbdClient client = cluster.connect(VICTIM, volume(damage));
            clients.put(damage, client);
            read(damage, client);
        }
        Await.until("repairs", 60, () -> cluster.repairedBlocks() >= ROTTEN_PAYLOADS);
        for (NbdClient client : clients.values()) {
            client.flush(); // behind the repairs
            client.close();
        }
        cluster.stop(VICTIM);
    }

    /** The victim has a device for each volume, with few pages of maps in memory. */
    private static void setUp(ServerSetup server) {
        if (server.name.equals(VICTIM)) {
            server.devices.clear();
            Stream.of(Damage.values())
                    .forEach(damage -> server.addDevice(volume(damage), 64 << 20));
        }
        server.scrub = new ServerConfig.Scrub(0, Duration.ZERO, /* followsCapacity= */ false);
        server.mapBytes = 1 << 20;
    }

    private static String volume(Damage damage) {
        return damage.name().toLowerCase(Locale.ROOT);
    }

    private static void write(Damage damage) throws IOException {
        try (NbdClient client = cluster.connect(WRITER, volume(damage))) {
            for (int page = 0; page < PAGES; page++) {
                client.write((long) page * PAGE, bytes(damage, page, RUN));
            }
            for (int page = 0; page < PAGES; page++) {
                client.write((long) page * PAGE, bytes(damage, PAGES + page, Blocks.SIZE));
            }
            for (int page = 0; page < LATER; page++) {
                client.write((long) page * PAGE, bytes(damage, -page, Blocks.SIZE));
            }
            client.flush();
        }
    }

    private static byte[] bytes(Damage damage, int seed, int length) {
        return TestValues.random(damage.name().hashCode() * 1000L + seed, length);
    }

    private static byte[] expected(Damage damage, int page, int length) {
        byte[] expected = new byte[length];
        System.arraycopy(bytes(damage, page, RUN), 0, expected, 0, RUN);
        int last = page < LATER ? -page : PAGES + page;
        System.arraycopy(bytes(damage, last, Blocks.SIZE), 0, expected, 0, Blocks.SIZE);
        return expected;
    }

    /** Reads the whole first page, including unwritten blocks, because its map page is damaged. */
    private static int length(int page) {
        return page == 0 ? PAGE : RUN;
    }

    /** Where the victim coordinates, the mirror beside the coordinator is asked first. */
    private static void read(Damage damage, NbdClient client) throws IOException {
        for (int page = 0; page < PAGES; page++) {
            byte[] found = client.read((long) page * PAGE, length(page));
            if (!Arrays.equals(expected(damage, page, found.length), found)) {
                WRONG.put(damage, "page " + page);
            }
        }
    }

    private static DeviceRow row(DeviceId id) {
        Answer.Servers servers = (Answer.Servers) cluster.client().ask(new Query.ListServers());
        return servers.devices().stream().filter(d -> d.id().equals(id)).findFirst().orElseThrow();
    }

    /** Where the victim keeps its mirror of a volume now. */
    private static DeviceRow device(Damage damage) {
        return row(cluster.location(volume(damage), VICTIM).device());
    }

    private static void awaitThreeInSync(Damage damage) {
        Await.until(
                damage + " in sync",
                60,
                () -> {
                    ExtentRow row = cluster.view(volume(damage)).extents().getFirst();
                    return row.inSync().size() == 3 && row.mirrors().size() == 3;
                });
    }

    /** Until other servers have let go of a volume, so that the victim coordinates it. */
    private static void awaitFree(Damage damage) {
        Await.until(
                damage + " let go",
                60,
                () -> cluster.holder(volume(damage)).filter(h -> !h.equals(VICTIM)).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(Damage.class)
    void corruptBlocksAreRepairedAndNeverReturned(Damage damage) throws IOException {
        assertFalse(WRONG.containsKey(damage), () -> WRONG.get(damage) + " was read wrong");
        Path device = Path.of(after(damage).path());
        MirrorId mirror = cluster.location(volume(damage), VICTIM).mirror();
        try (DeviceInspector inspector = DeviceInspector.open(device)) {
            assertEquals(List.of(), inspector.verify());
            assertEquals(List.of(), inspector.damagedCopies());
            Path image = directory.resolve(damage + ".raw");
            try (FileChannel raw = FileChannel.open(image, CREATE_NEW, READ, WRITE)) {
                inspector.export(mirror, raw, 0, (long) PAGES * PAGE, BlockCipher.NONE, 0);
                for (int page = 0; page < PAGES; page++) {
                    byte[] found = new byte[length(page)];
                    raw.read(ByteBuffer.wrap(found), (long) page * PAGE);
                    assertArrayEquals(expected(damage, page, found.length), found, "page " + page);
                }
            }
        }
    }

    private static DeviceRow before(Damage damage) {
        return Objects.requireNonNull(BEFORE.get(damage));
    }

    private static DeviceRow after(Damage damage) {
        return Objects.requireNonNull(AFTER.get(damage));
    }

    /** The mirrors of a device that cannot be opened are rebuilt on another. */
    @ParameterizedTest
    @EnumSource(
            value = Damage.class,
            names = {"BOTH_SUPERBLOCKS", "BOTH_TABLES", "BOTH_ROOTS"})
    void aDeviceThatIsRefusedIsShownAsFailedAndEmptied(Damage damage) {
        DeviceId refused = before(damage).id();
        assertEquals(DeviceState.FAILED, row(refused).state());
        assertNotEquals(refused, after(damage).id());
    }

    @ParameterizedTest
    @EnumSource(
            value = Damage.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"BOTH_SUPERBLOCKS", "BOTH_TABLES", "BOTH_ROOTS"})
    void anyOtherStaysInService(Damage damage) {
        DeviceId damaged = before(damage).id();
        assertEquals(
                damaged,
                after(damage).id(),
                () ->
                        row(damaged)
                                + " after "
                                + cluster.client().ask(new Query.ReadNews(-1000, 1000)));
    }
}
