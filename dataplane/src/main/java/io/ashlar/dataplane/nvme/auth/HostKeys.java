package io.ashlar.dataplane.nvme.auth;

import io.ashlar.common.psk.TlsKey;
import java.util.List;
import java.util.stream.Stream;

/**
 * The TLS keys and DH-HMAC-CHAP secrets of one host. Any one of each list is accepted.
 *
 * @param required whether the host is refused unless it proves one
 */
public record HostKeys(List<TlsKey> tls, List<Credentials> chap, boolean required) {

    /** The keys of an unknown host. */
    public static final HostKeys NONE = new HostKeys(List.of(), List.of(), false);

    /** Copies the lists. */
    public HostKeys {
        tls = List.copyOf(tls);
        chap = List.copyOf(chap);
    }

    HostKeys and(HostKeys other) {
        return new HostKeys(
                Stream.concat(tls.stream(), other.tls.stream()).toList(),
                Stream.concat(chap.stream(), other.chap.stream()).toList(),
                required || other.required);
    }
}
