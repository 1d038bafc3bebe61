package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.id.Opener;
import io.ashlar.metadata.model.Owner;
import java.util.Optional;

/** The device or process that has taken a volume. */
public record OwnerReport(
        @JsonPropertyDescription("Its machine's host name.") String machine,
        @JsonPropertyDescription("A block device, such as `nbd0`, or a program and its process id.")
                String user,
        @JsonPropertyDescription("The UUID of the virtual machine that the process runs.")
                Optional<String> guest,
        @TextForm(time = true) String since) {

    public static OwnerReport of(Owner owner) {
        Opener opener = owner.opener();
        return new OwnerReport(
                opener.host(),
                opener.device(),
                Optional.of(opener.guest()).filter(id -> !id.isEmpty()),
                Times.utc(owner.sinceMillis()));
    }
}
