/**
 * Collects the archive of {@code ashlar support-bundle}. Two rules keep secrets out of it: only
 * files with known names and commands that print no secrets are read, and all text then passes
 * {@code Redaction}, because a user may have put a secret where it does not belong.
 */
@NullMarked
package io.ashlar.ops.health.support;

import org.jspecify.annotations.NullMarked;
