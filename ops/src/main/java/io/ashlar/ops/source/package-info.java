/**
 * Random access to the content of a backup or of an NBD export, and its two uses: as the external
 * source of a volume (external-sources.md), and as a read-only NBD export. The packages {@code
 * backup.store} and {@code attach} implement {@link io.ashlar.ops.source.SourceImage}.
 */
@NullMarked
package io.ashlar.ops.source;

import org.jspecify.annotations.NullMarked;
