package io.ashlar.ops.cluster;

import io.ashlar.common.crypt.SealingKey;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.model.SealedSecret;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** Seals the settings of a receiver of notifications in its row, and reads them again. */
public final class ReceiverSecrets {

    private ReceiverSecrets() {}

    /** Returns the row of a new receiver, for which a test message is due. */
    public static ReceiverRow newRow(
            String name, String kind, String target, String settings, Optional<SealingKey> key) {
        return new ReceiverRow(
                name,
                UUID.randomUUID(),
                kind,
                target,
                key.map(sealing -> sealing.seal(subject(name), settings)).orElse(settings),
                key.isPresent(),
                1,
                Delivery.NONE);
    }

    /** Returns the settings of a row; empty if they are sealed, and there is no key. */
    public static Optional<String> settings(ReceiverRow row, Supplier<Optional<SealingKey>> key) {
        return row.sealed()
                ? key.get().map(sealing -> sealing.unseal(subject(row.name()), row.settings()))
                : Optional.of(row.settings());
    }

    private static String subject(String name) {
        return SealedSecret.Kind.RECEIVER.subject(name);
    }
}
