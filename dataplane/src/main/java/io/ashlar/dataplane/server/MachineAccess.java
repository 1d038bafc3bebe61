package io.ashlar.dataplane.server;

import io.ashlar.common.config.Machine;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.nbd.protocol.Access;
import java.util.Optional;

/**
 * Gives each host of the built-in authority its volumes, and a removed machine none. A machine is
 * known by its key, whatever name its certificate has. Other clients get the server's own rules.
 */
record MachineAccess(TlsFiles files, AccessRules others) implements AccessRules {

    @Override
    public Access access(Client client, String volume) {
        Optional<Machine> machine =
                client.certificate().flatMap(own -> files.machineWith(own.getPublicKey()));
        if (machine.isPresent()) {
            return machine.get().mayUse(volume) ? Access.READ_WRITE : Access.NONE;
        }
        return revoked(client) ? Access.NONE : others.access(client, volume);
    }

    @Override
    public Access memberAccess(Client member) {
        return revoked(member) ? Access.NONE : others.memberAccess(member);
    }

    private boolean revoked(Client client) {
        return client.certificate().filter(files::revoked).isPresent();
    }

    @Override
    public void onChange(Runnable action) {
        files.onMachinesChange(action);
        others.onChange(action);
    }
}
