/**
 * Decides which mirrors to move between devices: off draining and nearly full devices, into their
 * volume's class and distinct zones, and from fuller to emptier devices.
 *
 * <p>{@code ClusterModel} reads the tables and the servers' reports into a small model. {@code
 * BalancePlanner} is a pure function of that model. {@code MoveRule} holds the conditions that
 * every move must meet, whether the balancer or an operator requests it.
 */
@NullMarked
package io.ashlar.metadata.catalog.balance;

import org.jspecify.annotations.NullMarked;
