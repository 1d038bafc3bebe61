/** What the CSI driver's services share: dispatch, checks of requests, locks, names and zones. */
@NullMarked
package io.ashlar.ops.csi.service;

import org.jspecify.annotations.NullMarked;
