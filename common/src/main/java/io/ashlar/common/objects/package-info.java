/**
 * Interfaces for object stores outside the cluster, which hold backups. Their implementations are
 * loaded as services, so that only those modules depend on client libraries.
 */
@NullMarked
package io.ashlar.common.objects;

import org.jspecify.annotations.NullMarked;
