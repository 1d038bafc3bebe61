package io.ashlar.ops.authority;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.Machine;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** One of the two CAs: the cluster CA signs for members, and the client CA for hosts. */
final class Authority {

    static final Duration CA_LIFETIME = Duration.ofDays(50 * 365 + 13);

    /** Lets a machine whose clock is behind accept a new certificate. */
    private static final Duration BACKDATING = Duration.ofHours(1);

    /** A CA that was made while the clock was ahead must be valid after the clock is corrected. */
    private static final Instant CA_VALID_FROM = Instant.parse("2000-01-01T00:00:00Z");

    private static final SecureRandom RANDOM = new SecureRandom();

    private interface Extensions {
        void addTo(X509v3CertificateBuilder builder) throws IOException;
    }

    private final X500Name name;
    private final KeyPair key;

    Authority(Machine.Role role, KeyPair key) {
        this.name =
                new X500Name(
                        "O=%s,CN=%s CA %.16s"
                                .formatted(
                                        BuiltInAuthority.ORGANIZATION,
                                        role == Machine.Role.MEMBER ? "cluster" : "client",
                                        Machine.fingerprint(key.getPublic())));
        this.key = key;
    }

    /** Returns the CA's own certificate as PEM. */
    String selfSigned(Instant now) {
        return sign(
                name,
                key.getPublic(),
                CA_VALID_FROM,
                now.plus(CA_LIFETIME),
                builder ->
                        builder.addExtension(
                                        Extension.basicConstraints, true, new BasicConstraints(0))
                                .addExtension(
                                        Extension.keyUsage,
                                        true,
                                        new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)));
    }

    /**
     * Returns a machine's certificate as PEM.
     *
     * @param names further DNS names and IP addresses of a member
     */
    String issue(
            Machine machine,
            PublicKey subject,
            List<String> names,
            Instant now,
            Duration lifetime) {
        return sign(
                new X500Name("CN=" + machine.name()),
                subject,
                now.minus(BACKDATING),
                now.plus(lifetime),
                builder -> {
                    // qemu before November 2025 refuses a critical keyUsage that lacks
                    // keyEncipherment, which an EC key must not have.
                    builder.addExtension(
                                    Extension.basicConstraints, true, new BasicConstraints(false))
                            .addExtension(
                                    Extension.keyUsage,
                                    false,
                                    new KeyUsage(KeyUsage.digitalSignature));
                    List<KeyPurposeId> purposes =
                            new ArrayList<>(List.of(KeyPurposeId.id_kp_clientAuth));
                    if (machine.isMember()) {
                        purposes.add(KeyPurposeId.id_kp_serverAuth);
                        builder.addExtension(
                                Extension.subjectAlternativeName,
                                false,
                                alternativeNames(machine, names));
                    }
                    builder.addExtension(
                            Extension.extendedKeyUsage,
                            false,
                            new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new)));
                });
    }

    private static GeneralNames alternativeNames(Machine member, List<String> names) {
        List<String> all =
                new ArrayList<>(
                        List.of(
                                member.agent().orElseThrow().host(),
                                member.name(),
                                "localhost",
                                "127.0.0.1"));
        member.api().ifPresent(api -> all.add(api.host()));
        all.addAll(names);
        return new GeneralNames(
                all.stream()
                        .map(one ->
                                new GeneralName(
                                        IPAddress.isValid(one)
                                                ? GeneralName.iPAddress
                                                : GeneralName.dNSName,
                                        one))
                        .distinct()
                        .toArray(GeneralName[]::new));
    }

    private String sign(
            X500Name subject,
            PublicKey subjectKey,
            Instant from,
            Instant until,
            Extensions extensions) {
        X509v3CertificateBuilder builder =
                new JcaX509v3CertificateBuilder(
                        name,
                        new BigInteger(127, RANDOM).setBit(126),
                        Date.from(from),
                        Date.from(until),
                        subject,
                        subjectKey);
        try {
            JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
            builder.addExtension(
                            Extension.subjectKeyIdentifier,
                            false,
                            ids.createSubjectKeyIdentifier(subjectKey))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            ids.createAuthorityKeyIdentifier(key.getPublic()));
            extensions.addTo(builder);
            return Pem.text(
                    "CERTIFICATE",
                    builder.build(
                                    new JcaContentSignerBuilder("SHA256withECDSA")
                                            .build(key.getPrivate()))
                            .getEncoded());
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("cannot sign a certificate", e);
        }
    }
}
