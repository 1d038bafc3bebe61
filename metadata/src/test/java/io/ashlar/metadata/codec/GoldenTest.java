package io.ashlar.metadata.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LossHistory;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.proto.Events;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the encodings against {@code golden/1/*.hex}. Each line is one sample, as written by the
 * first version that had it. Lines are appended, and every later version must read and write them
 * unchanged. Only a request or reply that no supported release sends loses its line.
 */
class GoldenTest {

    private static List<String> golden(String name) throws IOException {
        try (InputStream file =
                Objects.requireNonNull(
                        GoldenTest.class.getResourceAsStream("/golden/1/" + name + ".hex"))) {
            return new String(file.readAllBytes(), UTF_8).lines().toList();
        }
    }

    private static <T> void check(
            String name, List<T> samples, Function<T, byte[]> write, Function<ByteBuffer, T> read)
            throws IOException {
        List<String> written = samples.stream().map(write).map(HexFormat.of()::formatHex).toList();
        assertEquals(golden(name), written);
        assertEquals(
                samples,
                golden(name).stream()
                        .map(HexFormat.of()::parseHex)
                        .map(ByteBuffer::wrap)
                        .map(read)
                        .toList());
    }

    private static byte[] bytes(Event event) {
        return EventCodec.encode(event).toByteArray();
    }

    private static Event event(ByteBuffer entry) {
        return BatchCodec.events(entry).getFirst().event();
    }

    @Test
    void eventsKeepTheirBytes() throws IOException {
        check("events", Samples.events(), GoldenTest::bytes, GoldenTest::event);
    }

    @Test
    void whatTheLogHasBesidesAnEventComesBack() {
        for (Event event : Samples.events()) {
            for (boolean renumbered : new boolean[] {false, true}) {
                Stamped stamped = new Stamped(event, 1_795_000_000_000L, renumbered);
                byte[] bytes = EventCodec.toBytes(stamped);
                assertEquals(List.of(stamped), BatchCodec.events(ByteBuffer.wrap(bytes)));
            }
        }
    }

    @Test
    void theCheckpointOfARewriteKeepsItsBytes() {
        RewriteProgress progress =
                new RewriteProgress(
                        1,
                        RewriteProgress.Phase.WRITING,
                        RewriteProgress.Undo.NONE,
                        List.of(),
                        List.of(),
                        "",
                        Optional.of(new RewriteProgress.Checkpoint(2, 5)));
        Event event = new Event.RewriteUpdated(new VolumeId(1), new UUID(1, 2), progress, 3);
        byte[] bytes = bytes(event);
        assertTrue(HexFormat.of().formatHex(bytes).contains("3a0408021005"));
        assertEquals(event, event(ByteBuffer.wrap(bytes)));
    }

    private static <T> void checkRow(String hex, Class<T> type, T row) {
        assertEquals(hex, HexFormat.of().formatHex(RowMessages.toBytes(type, row)));
        assertEquals(row, RowMessages.fromBytes("golden", type, HexFormat.of().parseHex(hex)));
    }

    private static void checkEntry(String hex, Event event) {
        Stamped entry = new Stamped(event, 1);
        assertEquals(hex, HexFormat.of().formatHex(EventCodec.toBytes(entry)));
        assertEquals(
                List.of(entry), BatchCodec.events(ByteBuffer.wrap(HexFormat.of().parseHex(hex))));
    }

    @Test
    void theFieldsOfLevel17KeepTheirBytes() {
        VolumeId volume = new VolumeId(1);
        ExtentId extent = new ExtentId(2);
        VolumePolicy policy = new VolumePolicy(3, 1);
        DeletionSettings explicit =
                new DeletionSettings(Optional.empty(), false, /* explicit= */ true);
        BackupRow backup =
                new BackupRow(
                        volume,
                        new SnapshotId(4),
                        5,
                        "a",
                        "db",
                        List.of(new BackupRow.InStore(new SnapshotId(2), 3, "b")));
        DeletedVolume.Saved saved =
                new DeletedVolume.Saved(
                        List.of(), List.of(), List.of(), Optional.of(backup), Optional.empty());
        assertAll(
                () ->
                        checkEntry(
                                "a00601a26a13da021008011204080310011a06080310014801",
                                new Event.VolumeConfigured(
                                        volume, policy, policy.withMinCopies(1))),
                () ->
                        checkEntry(
                                "a00601a26a13da021008011204080110011a06080310015001",
                                new Event.VolumeConfigured(
                                        volume,
                                        new VolumePolicy(1, 1),
                                        policy.withMinCopiesDeferred(true))),
                () ->
                        checkEntry(
                                "a00601a26a10520e0a0c0802100318043a0408051006",
                                new Event.MembersChanged(
                                        List.of(new Command.RecordLossTold(extent, 3, 4, 5, 6)))),
                () ->
                        checkEntry(
                                "a00601a26a1b9a04180a160801100418052201612a0264623207080210031a0162",
                                new Event.BackupRecorded(backup, 0, 0)),
                () ->
                        checkRow(
                                "080210012201032a010330018a01020607",
                                ExtentRow.class,
                                ExtentRow.born(extent, volume, 0, List.of(new MirrorId(3)))
                                        .withLosses(LossHistory.NONE.withTold(List.of(6L, 7L)))),
                () -> checkEntry("a00601a26a03a86a11", new Event.VersionRaised(17)),
                () -> checkRow("1801", DeletionSettings.class, explicit),
                () ->
                        checkRow(
                                "0a016138054006",
                                StoreRow.class,
                                new StoreRow("a", "", "", "", "", false, 5, 6)),
                () ->
                        checkRow(
                                "0801100418052201612a0264623207080210031a0162",
                                BackupRow.class,
                                backup),
                () ->
                        checkRow(
                                "080112026462180620074a160801100418052201612a0264623207080210031a0162",
                                DeletedVolume.class,
                                new DeletedVolume(volume, "db", 6, 7, false, saved)),
                () ->
                        checkRow(
                                "08011201741a02303020033200380140064802",
                                TokenRow.class,
                                new TokenRow(
                                                1,
                                                "t",
                                                "00",
                                                Role.REPLICATION,
                                                "",
                                                Quota.NONE,
                                                1,
                                                3,
                                                Optional.empty(),
                                                0)
                                        .renewedAt(4)),
                () ->
                        checkRow(
                                "100118012001d80a01",
                                ClusterRow.class,
                                new ClusterRow(
                                        Optional.empty(),
                                        ClusterRow.UNFORMED.next(),
                                        ClusterSettings.DEFAULT,
                                        0,
                                        ClusterRow.UNFORMED.spared(),
                                        true,
                                        0,
                                        /* rebuilt= */ true)));
    }

    @Test
    void commandsKeepTheirBytes() throws IOException {
        check("commands", Samples.commands(), CommandCodec::toBytes, CommandCodec::fromBytes);
    }

    @Test
    void queriesKeepTheirBytes() throws IOException {
        check("queries", Samples.asks(), QueryCodec::toBytes, QueryCodec::fromBytes);
    }

    @Test
    void repliesKeepTheirBytes() throws IOException {
        check("replies", Samples.replies(), ReplyCodec::toBytes, ReplyCodec::fromBytes);
    }

    @Test
    void thereIsASampleOfEveryKind() {
        assertEquals(Event.class.getPermittedSubclasses().length, kinds(Samples.events()));
        assertEquals(Command.class.getPermittedSubclasses().length, kinds(Samples.commands()));
        assertEquals(TableRow.class.getPermittedSubclasses().length, kinds(sampledRows()));
        assertEquals(Reply.class.getPermittedSubclasses().length, kinds(Samples.replies()));
        assertEquals(Ask.class.getPermittedSubclasses().length, kinds(Samples.asks()));
    }

    /** The compiler does not check that a record has a message. */
    @Test
    void everyQueryAndAnswerHasASample() {
        // SpaceCodecTest has the others.
        Set<Class<?>> sampled = new HashSet<>(Set.of(Query.ShowSpace.class, Answer.Space.class));
        for (Ask ask : Samples.asks()) {
            if (ask instanceof Ask.Of(Query query)) {
                sampled.add(query.getClass());
            }
        }
        for (Reply reply : Samples.replies()) {
            if (reply instanceof Reply.Answered(Answer answer)) {
                sampled.add(answer.getClass());
            }
        }

        assertEquals(
                List.of(),
                Stream.of(Query.class, Answer.class)
                        .flatMap(type -> Stream.of(type.getPermittedSubclasses()))
                        .filter(kind -> !sampled.contains(kind))
                        .toList());
    }

    @Test
    void theVersionOfAPeerKeepsItsBytes() {
        Reply reply = new Reply.Answered(new Answer.Versions(16, 0, "0.3.0"));
        String golden = "0a0b620908101205302e332e30";

        assertEquals(golden, HexFormat.of().formatHex(ReplyCodec.toBytes(reply)));
        assertEquals(reply, ReplyCodec.fromBytes(ByteBuffer.wrap(HexFormat.of().parseHex(golden))));
    }

    private static List<TableRow> sampledRows() {
        List<TableRow> rows = new ArrayList<>();
        for (Reply reply : Samples.replies()) {
            if (reply instanceof Reply.Answered(Answer.TablePart part)) {
                rows.addAll(part.rows());
            }
        }
        return rows;
    }

    private static long kinds(List<?> samples) {
        return samples.stream().map(Object::getClass).distinct().count();
    }

    @Test
    void refusesAnEventOfALaterVersion() {
        // Field 999, of length 0: a kind that this version does not know.
        byte[] later = HexFormat.of().parseHex("ba3e00");
        StorageException e =
                assertThrows(StorageException.class, () -> event(ByteBuffer.wrap(later)));
        assertEquals(ErrorCode.WRONG_VERSION, e.code());
    }

    /** Release 0.3.0 would ignore the new fields of the events that it knows, and then diverge. */
    @Test
    void anEntryOfLevel17IsAKindOfItsOwn() {
        Event event =
                new Event.DeletionConfigured(
                        new DeletionSettings(Optional.empty(), false, /* explicit= */ true));
        String bare = HexFormat.of().formatHex(bytes(event));
        assertEquals(
                "a00601a26a%02x%s".formatted(bare.length() / 2, bare),
                HexFormat.of().formatHex(EventCodec.toBytes(new Stamped(event, 1))));

        for (Event sample : Samples.events()) {
            for (boolean renumbered : new boolean[] {false, true}) {
                assertEquals(
                        sample.level() >= 17,
                        EventCodec.encodeStamped(new Stamped(sample, 1, renumbered)).hasLevel17());
            }
        }
    }

    /** An earlier version would store the token without its limits, and then diverge. */
    @Test
    void aTokenWithStorageLimitsIsAKindOfItsOwn() {
        for (Event event : Samples.events()) {
            if (event instanceof Event.TokenCreated created) {
                assertEquals(
                        created.token().storage().isEmpty(),
                        EventCodec.encode(event).hasTokenCreated());
            }
        }
    }

    @Test
    void refusesAnEventCutShortAnywhere() {
        for (Event event : Samples.events()) {
            byte[] bytes = bytes(event);
            for (int cut = 0; cut < bytes.length; cut++) {
                ByteBuffer part = ByteBuffer.wrap(bytes, 0, cut);
                assertThrows(StorageException.class, () -> event(part));
            }
        }
    }

    @Test
    void batchesHaveTheirBytesAndAReaderOfSingleOnesRefusesThem() {
        Stamped event = new Stamped(new Event.ServerDraining(new ServerId("a"), false), 0);
        byte[] entry = BatchCodec.ofEvents(List.of(event, event));
        assertEquals("aa060562030a0161".repeat(2), HexFormat.of().formatHex(entry));
        assertThrows(
                StorageException.class, () -> EventCodec.decode(Events.Event.parseFrom(entry)));

        Command command = new Command.DeleteVolume("a", false);
        byte[] call = BatchCodec.ofCommands(List.of(command, command));
        assertEquals("aa060512030a0161".repeat(2), HexFormat.of().formatHex(call));
        assertEquals(List.of(command, command), BatchCodec.commands(ByteBuffer.wrap(call)));
        assertThrows(StorageException.class, () -> CommandCodec.fromBytes(ByteBuffer.wrap(call)));

        List<Reply> replies = List.of(new Reply.Stale(), new Reply.Unchanged());
        byte[] back = BatchCodec.ofReplies(replies);
        assertEquals("aa06021200aa06022200", HexFormat.of().formatHex(back));
        assertEquals(replies, BatchCodec.replies(ByteBuffer.wrap(back), 3));
    }

    @Test
    void aSingleReplyToABatchAnswersNoCommand() {
        byte[] kept = ReplyCodec.toBytes(new Reply.Answered(new Answer.Done()));
        assertEquals(
                List.of(new Reply.Stale(), new Reply.Stale()),
                BatchCodec.replies(ByteBuffer.wrap(kept), 2));
    }

    @Test
    void aNoticeHasItsBytes() {
        Reply reply =
                new Reply.Answered(
                        new Answer.Heard(
                                        true,
                                        Duration.ZERO,
                                        List.of(),
                                        0,
                                        "",
                                        List.of(),
                                        List.of(),
                                        Optional.empty())
                                .with(List.of(), List.of(), Optional.of(new Notice(true, 2, 3))));
        byte[] bytes = ReplyCodec.toBytes(reply);
        assertTrue(HexFormat.of().formatHex(bytes).endsWith("d20206080110021803"));
        assertEquals(reply, ReplyCodec.fromBytes(ByteBuffer.wrap(bytes)));
    }

    @Test
    void ofSeveralQueriesAnEarlierVersionReadsTheFirstAndThisOneAnswersWhatFits() {
        List<Ask> asks =
                Stream.of("a", "b", "c")
                        .<Ask>map(name -> new Ask.Of(new Query.ShowVolume(name)))
                        .toList();
        byte[] call = BatchCodec.ofAsks(asks);
        assertEquals("120161aa0603120162aa0603120163", HexFormat.of().formatHex(call));
        assertEquals(asks, BatchCodec.asks(ByteBuffer.wrap(call)));
        assertEquals(asks.getFirst(), QueryCodec.fromBytes(ByteBuffer.wrap(call)));
        byte[] replies = BatchCodec.ofAnswers(asks, _ -> new Reply.Stale(), 3);
        assertEquals(2, BatchCodec.answers(ByteBuffer.wrap(replies)).size());
    }
}
