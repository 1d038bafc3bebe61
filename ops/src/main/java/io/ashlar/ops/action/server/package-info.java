/** The actions on servers and devices: maintenance, retirement, moves and capacity. */
@NullMarked
package io.ashlar.ops.action.server;

import org.jspecify.annotations.NullMarked;
