package io.ashlar.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.proto.ProblemMessages;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemCodecTest {

    private static final Problem PROBLEM =
            ProblemKind.BACKUP.of("s", Advice.of("%s", Action.SHOW_SPACE.on())).withDetail("d");

    @Test
    void remediesAndTheDetailFollowTheReleasedFields() {
        ProblemMessages.Problem encoded = ReportCodec.encode(PROBLEM);
        assertEquals(
                "0a066261636b7570"
                        + "120173"
                        + "1a0b276173686c617220646627"
                        + "220c0a0a53484f575f5350414345"
                        + "2a0164",
                HexFormat.of().formatHex(encoded.toByteArray()));
        assertEquals(PROBLEM, ReportCodec.decode(encoded));
    }

    @Test
    void theCausesAndTheTimeKeepTheirBytes() {
        Problem problem =
                new Problem("k", "", "")
                        .withCauses(List.of(new Problem.Cause("c", "s")))
                        .since(5, 5);
        ProblemMessages.Problem encoded = ReportCodec.encode(problem);
        assertEquals(
                "0a016b" + "32060a0163120173" + "3805",
                HexFormat.of().formatHex(encoded.toByteArray()));
        assertEquals(problem, ReportCodec.decode(encoded));
    }

    @Test
    void aRemedyOfALaterVersionIsOmitted() {
        ProblemMessages.Problem later =
                ReportCodec.encode(PROBLEM).toBuilder()
                        .addRemedies(ProblemMessages.Problem.Remedy.newBuilder().setAction("LATER"))
                        .build();
        assertEquals(PROBLEM, ReportCodec.decode(later));
    }
}
