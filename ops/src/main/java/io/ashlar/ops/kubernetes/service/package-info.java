/** What the CSI driver's services share: dispatch, checks of requests, locks, names and zones. */
@NullMarked
package io.ashlar.ops.kubernetes.service;

import org.jspecify.annotations.NullMarked;
