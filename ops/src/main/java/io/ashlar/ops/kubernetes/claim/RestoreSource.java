package io.ashlar.ops.kubernetes.claim;

import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.backup.ClaimName;
import io.ashlar.ops.kubernetes.service.Requests;
import io.grpc.Status;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The backup that a claim's annotation asks for: {@code [NAMESPACE/]CLAIM[@BACKUP]}.
 *
 * @param backup empty for the newest
 */
public record RestoreSource(ClaimName claim, Optional<String> backup) {

    static final String ANNOTATION = "csi.ashlar.io/restore-from";

    /** With the value {@code true}, a claim gets an empty volume although its name has backups. */
    static final String START_EMPTY = "csi.ashlar.io/start-empty";

    private static final Pattern FORM =
            Pattern.compile("(?:([a-z0-9-]{1,63})/)?([a-z0-9.-]{1,253})(?:@([\\w.@-]{1,300}))?");

    /**
     * Reads a claim's annotations. A mistyped one is refused, because the claim would get an empty
     * volume.
     *
     * @param allowed the permitted restores between namespaces, each as {@code FROM:TO}
     */
    static Optional<RestoreSource> of(Kubernetes.Claim target, Set<String> allowed) {
        for (String key : target.annotations().keySet()) {
            if (!Set.of(ANNOTATION, START_EMPTY).contains(key)
                    && key.matches("(?i)(csi\\.)?ashlar\\.io/.*|restore-from")) {
                throw Requests.invalid(
                        "annotation '%s' is unknown; a restore needs '%s'"
                                .formatted(key, ANNOTATION));
            }
        }
        return Optional.ofNullable(target.annotations().get(ANNOTATION))
                .map(text -> parse(text.strip(), target.name().namespace(), allowed));
    }

    /** Parses the annotation's value, for a claim in the namespace {@code target}. */
    static RestoreSource parse(String text, String target, Set<String> allowed) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw Requests.invalid(
                    "annotation '%s' must be CLAIM, CLAIM@BACKUP, or either after NAMESPACE/"
                            .formatted(ANNOTATION));
        }
        String namespace = Optional.ofNullable(form.group(1)).orElse(target);
        if (!namespace.equals(target) && !allowed.contains(namespace + ":" + target)) {
            throw new CallFailure(
                    Status.FAILED_PRECONDITION,
                    "namespace '%s' may not restore the backups of namespace '%s': an administrator can allow it with the chart's value backup.allowRestore"
                            .formatted(target, namespace));
        }
        return new RestoreSource(
                new ClaimName(namespace, form.group(2)), Optional.ofNullable(form.group(3)));
    }

    @Override
    public String toString() {
        return claim + backup.map(name -> "@" + name).orElse("");
    }
}
