package io.ashlar.ops.health;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.health.notify.ReceiverSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Adds, tests and removes the receivers of notifications. */
public record Receivers(ClusterAccess cluster) {

    /** Longer than a delivery in flight, and then the test message, can take. */
    private static final Duration TEST_TIMEOUT = Duration.ofSeconds(50);

    /** Lists the receivers, without their secrets. */
    public List<ReceiverRow> list() {
        return cluster.ask(new Query.ListReceivers(), Answer.Receivers.class).rows();
    }

    /** Adds a receiver, and removes it again if the leader's test message does not reach it. */
    public void add(String name, ReceiverSettings settings) {
        ReceiverRow row =
                settings.toRow(
                        name, cluster.tls().map(TlsFiles::directory).flatMap(SealingKey::in));
        cluster.submit(new Command.AddReceiver(row), Answer.Done.class);
        Optional<String> failure = awaitTest(name);
        if (failure.isPresent()) {
            cluster.submit(new Command.RemoveReceiver(name, row.id()), Answer.Done.class);
            throw new StorageException(
                    ErrorCode.IO,
                    "receiver '%s' was not added, because the metadata leader cannot send it a test message: %s"
                            .formatted(name, failure.get()));
        }
    }

    /** Has the leader send a test message, and throws if it does not arrive. */
    public void test(String name) {
        cluster.submit(new Command.TestReceiver(name, named(name).id()), Answer.Done.class);
        Optional<String> failure = awaitTest(name);
        if (failure.isPresent()) {
            throw new StorageException(
                    ErrorCode.IO,
                    "the metadata leader cannot send a test message to receiver '%s': %s"
                            .formatted(name, failure.get()));
        }
    }

    public void remove(String name) {
        cluster.submit(new Command.RemoveReceiver(name, named(name).id()), Answer.Done.class);
    }

    /** Returns why the latest test message did not arrive. */
    private Optional<String> awaitTest(String name) {
        Wait wait = new Wait(true, TEST_TIMEOUT);
        do {
            ReceiverRow row = named(name);
            if (row.delivery().testsDone() >= row.testsRequested()) {
                return Optional.of(row.delivery().failure()).filter(failure -> !failure.isEmpty());
            }
        } while (wait.tryPause());
        return Optional.of(
                "it has not reported a result within " + TEST_TIMEOUT.toSeconds() + " s");
    }

    private ReceiverRow named(String name) {
        return list().stream()
                .filter(row -> row.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "there is no receiver '%s': see 'ashlar notify list'"
                                        .formatted(name)));
    }
}
