package io.ashlar.dataplane.net.wire;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;

/**
 * The identity of the process at one end of a link.
 *
 * @param cluster its cluster; links between clusters are refused
 * @param server its server name
 * @param nonce a random number chosen at start-up, which distinguishes processes of one server
 */
public record Identity(ClusterId cluster, ServerId server, long nonce) {}
