package io.ashlar.ops.api.route;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.api.http.Request;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;

/** Makes calls without a server. */
public final class TestCalls {
    private TestCalls() {}

    public static Call anonymous(MetadataClient group) {
        TokenClient client = new TokenClient(group, Optional.empty(), Caller.ANONYMOUS, "");
        return new Call(
                new Caller(Caller.ANONYMOUS, client, () -> true),
                new Request("POST", "/", Map.of(), Map.of(), ByteBuffer.allocate(0), ""),
                "test",
                Map.of(),
                Optional.empty(),
                client);
    }
}
