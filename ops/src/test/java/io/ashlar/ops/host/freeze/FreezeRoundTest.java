package io.ashlar.ops.host.freeze;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.SnapshotId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script {@code freeze} with real hooks, and with a stand-in for {@code virsh}. */
@Timeout(60)
class FreezeRoundTest {
    @TempDir private Path directory;

    private static FreezeRequest request(String volume, String guest, long snapshot, long group) {
        return new FreezeRequest(
                Freezable.ofProcess(volume + ":1", snapshot, guest).orElseThrow(),
                volume + ":1",
                new SnapshotId(snapshot),
                group);
    }

    private Path program(String name, String body) throws IOException {
        Path file = directory.resolve(name);
        Files.writeString(file, "#!/bin/sh\ncd '%s'\n%s\n".formatted(directory, body));
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private void note(String line) {
        assertDoesNotThrow(() ->
                Files.writeString(
                        directory.resolve("log"),
                        line + "\n",
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND));
    }

    /** Returns the calls of the hooks and of virsh, and the reports, in their order. */
    private List<String> run(String virsh, boolean taken, FreezeRequest... requests)
            throws IOException {
        program("virsh", "echo $3 >>log\n" + virsh);
        Path script =
                program(
                        "script",
                        "PATH=$PWD:$PATH exec '%s' \"$@\""
                                .formatted(Path.of("bin/freeze").toAbsolutePath()));
        new FreezeRound(
                        report -> {
                            note((report.next() + " " + report.failure()).strip());
                            if (!taken && report.next() == Consistency.FROZEN) {
                                throw new StorageException(ErrorCode.UNAVAILABLE, "no leader");
                            }
                        },
                        new FreezeScript(script, directory),
                        List.of(requests))
                .run();
        return Files.readAllLines(directory.resolve("log"));
    }

    private List<String> run(String virsh) throws IOException {
        return run(virsh, true, request("db", "vm", 1, 1));
    }

    @Test
    void hooksSurroundTheOneFreezeOfAGuest() throws IOException {
        program("db", "echo hook $1 >>log");
        program("wal", "echo hook $1 >>log");

        assertEquals(
                List.of(
                        "hook freeze",
                        "hook freeze",
                        "domfsfreeze",
                        "FROZEN",
                        "FROZEN",
                        "domfsthaw",
                        "hook thaw",
                        "hook thaw",
                        "APPLICATION",
                        "APPLICATION"),
                run(
                        "echo 2 filesystems",
                        true,
                        request("db", "vm", 1, 1),
                        request("wal", "vm", 2, 1)));
    }

    @Test
    void aGuestWithoutAHookIsConsistentAsAFileSystem() throws IOException {
        assertEquals(
                List.of("domfsfreeze", "FROZEN", "domfsthaw", "FILE_SYSTEM"),
                run("echo 2 filesystems"));
    }

    @Test
    void aGuestWithoutAnAgentIsCrashConsistentDespiteItsHook() throws IOException {
        program("db", "");

        assertEquals(
                List.of("domfsfreeze", "CRASH"),
                run("echo QEMU guest agent is not configured; exit 1"));
    }

    @Test
    void aGuestThatSomeoneElseHasFrozenIsNotThawed() throws IOException {
        assertEquals(
                List.of("domfsfreeze", "CRASH command disabled"),
                run("echo command; echo disabled; exit 1"));
    }

    @Test
    void aGuestThatHasThawedEarlyIsOnlyCrashConsistent() throws IOException {
        assertEquals(
                List.of("domfsfreeze", "FROZEN", "domfsthaw", "CRASH the guest had already thawed"),
                run(
                        "[ $3 = domfsfreeze ] && echo Froze 1 filesystem || echo Thawed 0 filesystems"));
    }

    @Test
    void aGuestIsThawedAfterASignalAndAfterAPause() throws IOException {
        assertEquals(
                List.of("domfsfreeze", "domfsthaw", "domstate", "domfsthaw", "CRASH interrupted"),
                run(
                        """
                        case $3 in
                          domfsfreeze) echo interrupted; exit 143 ;;
                          domstate) echo paused; touch resumed ;;
                          domfsthaw) [ -e resumed ] || { echo domain is not running; exit 1; } ;;
                        esac
                        """));
    }

    @Test
    void aFailedHookIsUndoneAndNothingIsFrozen() throws IOException {
        program("db", "echo hook $1 >>log; echo frozen; [ $1 = thaw ]");

        assertEquals(
                List.of(
                        "hook freeze",
                        "hook thaw",
                        "CRASH the hook has failed to freeze, with status 1"),
                run(""));
    }

    @Test
    void aSnapshotThatMayNotBeTakenYetIsOnlyCrashConsistent() throws IOException {
        assertEquals(
                List.of("domfsfreeze", "FROZEN", "domfsthaw", "CRASH no leader"),
                run("echo 2 filesystems", false, request("db", "vm", 1, 1)));
    }

    @Test
    void aServerCanNameOnlyTheGrantsOfThisMachine() {
        FreezeRequest own = request("db", "vm", 7, 7);
        List<Freezable> owned = List.of(own.volume());

        assertEquals(
                Optional.of(own.volume()),
                FreezeRequest.parse("../../bin/sh:1 7 7 7", owned).map(FreezeRequest::volume));
        assertEquals(Optional.empty(), FreezeRequest.parse("db:2 7 7 7", owned));
        assertEquals(Optional.empty(), FreezeRequest.parse("db:1 8 7 7", owned));
        assertEquals(Optional.empty(), FreezeRequest.parse("db:1 7 0 7", owned));
    }

    @Test
    void aGroupAndTheDisksOfOneGuestAreFrozenTogether() {
        FreezeRequest alone = request("a", "", 1, 1);
        FreezeRequest first = request("b", "vm", 2, 2);
        FreezeRequest grouped = request("c", "", 3, 3);
        FreezeRequest both = request("d", "vm", 4, 3);

        assertEquals(
                List.of(List.of(alone), List.of(first, grouped, both)),
                FreezeRequest.batches(List.of(alone, first, grouped, both)));
    }
}
