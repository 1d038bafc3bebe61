/**
 * Sends requests to the metadata group: unwraps answers, turns rejections into exceptions, retries
 * and polls. It depends on no other package of this module.
 */
@Internal
@NullMarked
package io.ashlar.ops.cluster;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
