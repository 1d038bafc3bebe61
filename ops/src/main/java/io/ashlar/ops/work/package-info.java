/**
 * Runs background work: backups, restore drills, replication cycles, API jobs and the restores of
 * claims. Each caller keeps its own table and decides what is due. This package depends on no other
 * package of this module.
 */
@NullMarked
package io.ashlar.ops.work;

import org.jspecify.annotations.NullMarked;
