package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an API instance without a key file follows the cluster's encryption setting. */
class EncryptionApiTest {
    @AutoClose private final TestApi api;
    private final ApiClient tenant;
    private final MasterId master;

    EncryptionApiTest(@TempDir Path store) {
        api = new TestApi(store);
        tenant = api.client("ann", Role.VOLUMES, "a-", Quota.NONE);
        api.createWithSnapshot("a-plain");
        master = api.cluster.requireEncryption();
    }

    @Test
    void aTenantsVolumesAndClonesAreEncrypted() {
        tenant.send("POST /v1/volumes {'name':'a-1','size':1048576}").expect(201);
        tenant.send("POST /v1/volumes {'name':'a-2','size':1048576,'encrypted':false}").expect(201);
        tenant.send("POST /v1/volumes/a-plain/snapshots/s/clone {'name':'a-3'}").expect(201);
        tenant.send("POST /v1/volumes {'name':'a-4','size':1048576,'encrypted':true}").expect(201);
        List.of("a-1", "a-2", "a-3", "a-4")
                .forEach(name -> assertEquals(master, api.cluster.masterKeyOf(name)));
    }
}
