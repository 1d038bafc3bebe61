package io.ashlar.ops.report;

import java.util.List;

/** The cluster to which a user is logged in, and the name and rights of the token. */
public record LoginReport(
        List<String> urls, String cluster, String token, String role, String prefix, String expires)
        implements Report {
    @Override
    public String text() {
        return "logged in to %s, cluster %s\ntoken '%s' has the role %s%s, and expires at %s"
                .formatted(
                        String.join(",", urls),
                        cluster,
                        token,
                        role,
                        prefix.isEmpty() ? "" : " for the prefix '" + prefix + "'",
                        expires);
    }
}
