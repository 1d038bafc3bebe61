/**
 * The client side of NBD: attaching volumes to the Linux kernel's driver, and user-space clients.
 *
 * <p>{@link io.ashlar.ops.attach.Attachment} performs the handshake with a server and hands the
 * socket to the driver over generic netlink. When a connection fails, the driver holds its requests
 * and sends a notification, and {@code ReconnectPolicy} chooses the server for a replacement.
 * {@code Libc} calls the C library, because the JDK offers neither netlink nor a socket's file
 * descriptor.
 *
 * <p>{@link io.ashlar.ops.attach.BulkClient} is the user-space client for backups, restores and
 * other bulk transfers. It shares the handshake code.
 */
@NullMarked
package io.ashlar.ops.attach;

import org.jspecify.annotations.NullMarked;
