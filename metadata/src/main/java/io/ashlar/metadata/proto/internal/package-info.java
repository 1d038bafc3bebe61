/** The generated classes of protobuf messages that are not part of the public Java API. */
package io.ashlar.metadata.proto.internal;
