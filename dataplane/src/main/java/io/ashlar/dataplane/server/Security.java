package io.ashlar.dataplane.server;

import io.ashlar.common.config.Reloadable;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Who may talk to a server, and what about.
 *
 * @param tls how daemons prove themselves to each other, on every connection between them; without
 *     it nothing is encrypted and whoever reaches a port is trusted
 * @param nbd whether NBD clients on TCP use TLS; clients on the unix socket never do
 * @param access what each client may do with each volume
 * @param keys for the volumes that are encrypted
 */
public record Security(Optional<TlsFiles> tls, TlsMode nbd, AccessRules access, MasterKeys keys) {

    /** For a network that is trusted as a whole. */
    public static final Security NONE =
            new Security(Optional.empty(), TlsMode.OFF, AccessRules.OPEN, MasterKeys.NONE);

    /** Checks that there is a certificate where one is needed. */
    public Security {
        if (nbd != TlsMode.OFF && tls.isEmpty()) {
            throw new IllegalArgumentException("NBD over TLS needs a certificate: add --tls DIR");
        }
    }

    /** What can be read again while the server runs. */
    public List<Reloadable> reloadables() {
        List<Reloadable> all = new ArrayList<>(tls.stream().toList());
        if (access instanceof Reloadable file) {
            all.add(file);
        }
        if (keys != MasterKeys.NONE) {
            all.add(keys);
        }
        return all;
    }
}
