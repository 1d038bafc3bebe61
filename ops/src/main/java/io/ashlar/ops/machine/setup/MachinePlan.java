package io.ashlar.ops.machine.setup;

import static io.ashlar.common.error.StorageException.require;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.ShellWord;
import io.ashlar.common.id.ServerId;
import io.ashlar.ops.authority.Applicant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What the operator has asked this machine to become. A host uses only the name.
 *
 * @param address the host name or IP address at which the other machines reach it
 */
public record MachinePlan(
        Kind kind,
        String name,
        String address,
        Ports ports,
        String zone,
        List<DeviceDirectory> devices,
        NvmeSecurity nvme) {

    /** How the machine enters the cluster. */
    public enum Kind {
        FIRST,
        MEMBER,
        REPLACEMENT,
        HOST
    }

    /** What NVMe hosts must use. */
    public enum NvmeSecurity {
        TLS,
        /** TLS, or else DH-HMAC-CHAP without encryption. */
        CHAP
    }

    public MachinePlan {
        devices = List.copyOf(devices);
        require(
                name.matches("[a-z][a-z0-9-]{0,62}"),
                "'%s' cannot name a machine: give --name with up to 63 of a-z, 0-9 and '-', beginning with a letter"
                        .formatted(name));
        require(
                zone.matches("[\\w.-]{1,63}"),
                "--zone takes up to 63 letters, digits, '.', '_' and '-'");
        require(
                isHostAddress(address),
                "--address takes one IP address or DNS name of this machine, without a port: "
                        + address);
    }

    private static boolean isHostAddress(String address) {
        if (!address.matches("[\\w.:-]+")) {
            return false;
        }
        HostPort parsed = new HostPort(address, 0);
        return !parsed.isWildcard() && (parsed.isLiteral() || !address.contains(":"));
    }

    boolean isMember() {
        return kind != Kind.HOST;
    }

    HostPort at(int port) {
        return new HostPort(address, port);
    }

    HostPort metadata() {
        return at(ports.metadata());
    }

    ServerId server() {
        return new ServerId(name);
    }

    Applicant applicant() {
        return new Applicant(
                name,
                Optional.of(at(ports.agent())).filter(_ -> isMember()),
                Optional.of(at(ports.api())).filter(_ -> isMember()),
                List.of());
    }

    /** Returns the command that has this plan, without the token. */
    String command() {
        List<String> words =
                new ArrayList<>(List.of("ashlar", kind == Kind.FIRST ? "init" : "join"));
        words.add((kind == Kind.REPLACEMENT ? "--replace " : "--name ") + name);
        if (isMember()) {
            words.add(
                    "--address %s --zone %s --nvme-security %s"
                            .formatted(address, zone, nvme.name().toLowerCase(Locale.ROOT)));
            if (!ports.equals(Ports.DEFAULT)) {
                words.add("--first-port " + ports.metadata());
            }
            devices.forEach(device -> words.add("--device " + ShellWord.of(device.option())));
        }
        return String.join(" ", words);
    }
}
