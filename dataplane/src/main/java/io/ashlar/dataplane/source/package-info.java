/**
 * The messages with which a coordinator reads a volume's external source, a backup or an NBD
 * export, from the runner that has opened it (external-sources.md). Both sides use these types.
 * They do no I/O.
 */
@NullMarked
package io.ashlar.dataplane.source;

import org.jspecify.annotations.NullMarked;
