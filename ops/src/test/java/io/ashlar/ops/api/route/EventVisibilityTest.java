package io.ashlar.ops.api.route;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EventVisibilityTest {
    private static final String TEXT = "/disk of s1" + NewsRow.SPACE_USERS + "payroll: 1GiB)";

    private static String seenWith(String prefix) {
        NewsRow event = new NewsRow(1, 1, NewsKind.SNAPSHOT_GAVE_WAY, "ci-db", "", "auto", 0, TEXT);
        TokenRow token =
                new TokenRow(
                        1,
                        "ci",
                        "hash",
                        Role.VOLUMES,
                        prefix,
                        Quota.NONE,
                        0,
                        1,
                        Optional.empty(),
                        0);
        return EventVisibility.of(event, token).orElseThrow().text();
    }

    @Test
    void aTokenWithAPrefixDoesNotSeeWhoTookTheSpaceOfADevice() {
        assertEquals(TEXT, seenWith(""));
        assertEquals("/disk of s1", seenWith("ci-"));
    }
}
