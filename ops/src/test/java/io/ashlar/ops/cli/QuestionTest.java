package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerSurvey;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Questions to a group that cannot answer. */
class QuestionTest {

    /** Has no timeout: a command that ends has ended because of the peer survey. */
    private record Patient() implements MetadataClient {

        @Override
        public Answer submit(Command command) {
            return new CompletableFuture<Answer>().join();
        }

        @Override
        public Answer ask(Query query) {
            return new CompletableFuture<Answer>().join();
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status",
                "volume list",
                "server list",
                "volume show v",
                "events",
                "top --once",
                "snapshot list"
            })
    void endWithTheReasonWithoutTheClientsTimeout(String command) throws IOException {
        askFrozen(command);
    }

    /** It is in the frozen one's socket, and may be done when that goes on. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "volume create v --size 1MiB",
                "volume delete v --yes",
                "server drain s",
                "snapshot create v@s"
            })
    void ofACommandItIsSaidThatItMayStillHappen(String command) throws IOException {
        String said = askFrozen(command);
        assertTrue(said.contains("look before you repeat it"), said);
    }

    @Test
    void ofACommandThatNobodyHeardItIsSaidThatNothingWasChanged() throws IOException {
        HostPort nobody;
        try (ServerSocket closed = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            nobody = new HostPort("127.0.0.1", closed.getLocalPort());
        }
        String said = ask("volume create v --size 1MiB", nobody);
        assertTrue(said.strip().endsWith("; nothing was changed"), said);
    }

    /** A script starts the group's processes, and makes its first volume at once. */
    @Test
    void aCommandWaitsForAGroupThatMayBeStarting() throws Exception {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        HostPort nobody;
        try (ServerSocket closed = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            nobody = new HostPort("127.0.0.1", closed.getLocalPort());
        }
        PeerSurvey survey = new MetadataGroup(List.of(nobody), Optional.empty()).survey();
        Question<Answer> question = new Question<>(new Surveys(survey), answer::join);
        var _ = survey.over().join(); // nobody is there
        CompletableFuture<Answer> got = CompletableFuture.supplyAsync(question::answerOfStarting);
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS)
                .execute(() -> answer.complete(new Answer.Done()));
        assertEquals(new Answer.Done(), got.join());
    }

    private static String askFrozen(String command) throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            HostPort peer = new HostPort("127.0.0.1", frozen.getLocalPort());
            String said = ask(command, peer);
            assertTrue(said.contains(peer + " (connected, but silent"), said);
            return said;
        }
    }

    /** The one line that it ends with. */
    private static String ask(String command, HostPort peer) {
        StringWriter said = new StringWriter();
        int code =
                assertTimeoutPreemptively(
                        Duration.ofMinutes(1), // on a busy machine
                        () ->
                                Ashlar.commandLine(
                                                (_, _) -> new Patient(),
                                                Map.of(Ashlar.GROUP_VARIABLE, peer.toString()),
                                                new PrintWriter(said, true),
                                                new PrintWriter(said, true))
                                        .execute(command.split(" ")));
        assertEquals(1, code);
        assertEquals(1, said.toString().lines().count(), said.toString());
        return said.toString();
    }
}
