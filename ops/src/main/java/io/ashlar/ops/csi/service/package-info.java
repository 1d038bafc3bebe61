/** What the CSI driver's services share: dispatch, checks of requests, locks, names and zones. */
@Internal
@NullMarked
package io.ashlar.ops.csi.service;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
