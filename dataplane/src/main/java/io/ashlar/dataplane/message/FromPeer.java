package io.ashlar.dataplane.message;

/** A message from the server that accepted a link to the server that opened it. */
public sealed interface FromPeer permits FromMirror, FromHolder {}
