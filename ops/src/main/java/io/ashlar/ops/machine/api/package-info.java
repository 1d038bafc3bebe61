/** The API's routes for machines, servers, devices and the metadata group. */
@NullMarked
package io.ashlar.ops.machine.api;

import org.jspecify.annotations.NullMarked;
