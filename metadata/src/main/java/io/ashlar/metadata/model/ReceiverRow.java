package io.ashlar.metadata.model;

import java.util.UUID;

/**
 * A receiver of notifications. Only the senders interpret its kind and its settings.
 *
 * @param id tells it from an earlier receiver of the same name
 * @param target where its messages go, for display; it contains no secret
 * @param settings the address and the secrets
 * @param sealed whether the settings are encrypted with the cluster's sealing key
 * @param testsRequested the number of test messages that operators have asked for
 */
public record ReceiverRow(
        String name,
        UUID id,
        String kind,
        String target,
        String settings,
        boolean sealed,
        long testsRequested,
        Delivery delivery) {

    public static final int MAX_RECEIVERS = 16;

    /** Returns the row as lists show it. */
    public ReceiverRow withoutSecrets() {
        return new ReceiverRow(name, id, kind, target, "", sealed, testsRequested, delivery);
    }

    /** Returns a copy with this state of delivery. */
    public ReceiverRow with(Delivery next) {
        return new ReceiverRow(name, id, kind, target, settings, sealed, testsRequested, next);
    }

    /** Returns a copy for which another test message is due. */
    public ReceiverRow withTestRequested() {
        return new ReceiverRow(
                name, id, kind, target, settings, sealed, testsRequested + 1, delivery);
    }

    @Override
    public String toString() {
        return "receiver " + name;
    }
}
