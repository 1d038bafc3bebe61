/**
 * The diagnoses behind {@code ashlar explain} and the console. A finding gives a symptom, its
 * cause, what the cluster does about it, and what an operator can do. The diagnoses are pure
 * functions of the metadata; only {@code Overview} and {@code GroupWatch} send queries.
 */
@NullMarked
package io.ashlar.ops.explain;

import org.jspecify.annotations.NullMarked;
