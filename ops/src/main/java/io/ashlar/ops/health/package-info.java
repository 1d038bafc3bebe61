/**
 * The reports of {@code ashlar status}, and the diagnoses behind {@code ashlar explain} and the
 * console. A finding gives a symptom, its cause, what the cluster does about it, and what an
 * operator can do. Whether something is wrong is the leader's verdict: a {@code Problem}, or a
 * volume's condition. The tables only tell which mirrors are concerned. No message is parsed, and
 * remedies are values.
 */
@NullMarked
package io.ashlar.ops.health;

import org.jspecify.annotations.NullMarked;
