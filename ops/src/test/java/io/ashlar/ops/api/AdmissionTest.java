package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.api.http.HttpRefusal;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdmissionTest {

    private final Admission admission = new Admission(2, 1);

    private static TokenRow token(long id) {
        return new TokenRow(
                id, "t" + id, "hash", Role.VIEWER, "", Quota.NONE, 0, 1, Optional.empty(), 0);
    }

    private void assertRefused(long id, String cause) {
        HttpRefusal refusal =
                assertThrows(HttpRefusal.class, () -> admission.run(token(id), () -> {}));
        assertEquals(429, refusal.response().status());
        assertTrue(String.valueOf(refusal.getMessage()).startsWith(cause), refusal::getMessage);
    }

    @Test
    void oneTokenCannotTakeAllPlaces() {
        admission.run(
                token(1),
                () -> {
                    assertRefused(1, "token 't1'");
                    admission.run(token(2), () -> assertRefused(3, "this API instance"));
                });
        assertEquals(0, admission.inFlight());
    }
}
