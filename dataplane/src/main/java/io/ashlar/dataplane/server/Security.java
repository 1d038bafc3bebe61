package io.ashlar.dataplane.server;

import io.ashlar.common.config.Reloadable;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.nbd.protocol.Access;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.metadata.model.NbdSecurity;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The authentication, authorization and encryption settings of a server.
 *
 * @param tls the certificates for mutual TLS between daemons; without them, traffic is not
 *     encrypted and every host that reaches a port is trusted
 * @param nbd whether NBD clients on TCP use TLS; clients on the unix socket never do
 * @param access the rules for what each client may do with each volume
 * @param keys the master keys for encrypted volumes
 * @param peerName the DNS name that other servers' certificates must have; if empty, the host that
 *     each advertises
 */
public record Security(
        Optional<TlsFiles> tls,
        TlsMode nbd,
        AccessRules access,
        MasterKeys keys,
        Optional<String> peerName) {

    /** No TLS and no access rules, for a trusted network. */
    public static final Security NONE =
            new Security(
                    Optional.empty(),
                    TlsMode.OFF,
                    AccessRules.OPEN,
                    MasterKeys.NONE,
                    Optional.empty());

    /** Checks that there is a certificate where one is needed. */
    public Security {
        check(tls.isPresent(), nbd, peerName);
    }

    /** Makes the constructor's checks, without the files. */
    public static void check(boolean tls, TlsMode nbd, Optional<String> peerName) {
        if (nbd != TlsMode.OFF && !tls) {
            throw new IllegalArgumentException("NBD over TLS needs a certificate: add --tls DIR");
        }
        if (peerName.isPresent() && !tls) {
            throw new IllegalArgumentException(
                    "--peer-tls-name needs a certificate: add --tls DIR");
        }
        if (peerName.filter(name -> !name.matches("[A-Za-z0-9][A-Za-z0-9.-]*")).isPresent()) {
            throw new IllegalArgumentException(
                    "--peer-tls-name '" + peerName.get() + "' is not a DNS name");
        }
    }

    /** Returns the files that can be reloaded while the server runs. */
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

    /** Returns what the current settings demand of NBD clients. */
    NbdSecurity reported() {
        AccessRules.Client anonymous =
                new AccessRules.Client(new InetSocketAddress(0), Optional.empty());
        // Only a rule for all volumes matches this name.
        boolean open = nbd != TlsMode.MUTUAL && access.access(anonymous, "*") != Access.NONE;
        return new NbdSecurity(nbd.isForced(), open);
    }
}
