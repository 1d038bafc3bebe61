/**
 * Decides what each process may ask of the metadata group, and keeps the audit log. A change and
 * its record are one log entry, so neither exists without the other.
 */
@NullMarked
package io.ashlar.metadata.catalog.audit;

import org.jspecify.annotations.NullMarked;
