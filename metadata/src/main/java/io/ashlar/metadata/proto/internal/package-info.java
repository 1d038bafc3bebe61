/** The generated classes of protobuf messages that are not part of the public Java API. */
@Internal
package io.ashlar.metadata.proto.internal;

import io.ashlar.common.api.Internal;
