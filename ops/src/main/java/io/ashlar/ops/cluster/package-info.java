/**
 * Sends requests to the metadata group: unwraps answers, turns rejections into exceptions, retries
 * and polls. It depends on no other package of this module.
 */
@NullMarked
package io.ashlar.ops.cluster;

import org.jspecify.annotations.NullMarked;
