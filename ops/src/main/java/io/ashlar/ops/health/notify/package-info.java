/**
 * Tells operators of problems by mail and through webhooks (operate/operate.md).
 *
 * <p>Every metadata peer runs a {@code Notifier}, so no further daemon is needed. The leader
 * reports the cluster's problems, and a peer without a leader reports that. {@code Announcements}
 * decides what to say and when, and a {@code Sender} delivers it.
 */
@NullMarked
package io.ashlar.ops.health.notify;

import org.jspecify.annotations.NullMarked;
