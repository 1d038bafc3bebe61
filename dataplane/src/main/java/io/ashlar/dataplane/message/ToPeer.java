package io.ashlar.dataplane.message;

/** A message from the server that opened a link to the server that accepted it. */
public sealed interface ToPeer permits ToMirror, ToHolder {}
