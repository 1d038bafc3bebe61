package io.ashlar.dataplane.net.wire;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;

/**
 * The identity of the process at one end of a link.
 *
 * @param cluster the id of the process's cluster; links between different clusters are refused
 * @param server the name of the process's server
 * @param nonce a random number chosen at start-up, which distinguishes processes of the same server
 */
public record Identity(ClusterId cluster, ServerId server, long nonce) {}
