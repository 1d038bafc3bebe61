package io.ashlar.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * {@link GoldenTest} has one sample of each message. These are the combinations of their fields.
 */
class OptionalFieldsTest {

    private static void assertComesBack(Command command) {
        assertEquals(
                command, CommandCodec.fromBytes(ByteBuffer.wrap(CommandCodec.toBytes(command))));
    }

    @Test
    void aPublicationKeepsEveryCombination() {
        for (Optional<Boolean> authentication :
                List.<Optional<Boolean>>of(
                        Optional.empty(), Optional.of(false), Optional.of(true))) {
            for (boolean only : new boolean[] {false, true}) {
                assertComesBack(
                        new Command.PublishVolume(
                                "db", "nqn.host", true, false, authentication, only));
            }
        }
    }

    @Test
    void aPermanentDeletionKeepsTheExpectedId() {
        assertComesBack(
                new Command.DeleteVolume("db", false).expecting(new VolumeId(7)).permanently());
    }

    /** Release 0.3.0 reads an omitted block size as the default only in the plain message. */
    @Test
    void aCreationWithSettingsStatesTheDefaultBlockSize() {
        Command.CreateVolume plain =
                new Command.CreateVolume(new UUID(1, 2), "db", 1 << 20, 0, new VolumePolicy(3, 1));
        Command withSettings = plain.withSettings(Map.of("protected", "true"));

        assertEquals(
                512, CommandCodec.encode(withSettings).getCreateWithSettings().getBlockBytes());
        assertComesBack(withSettings);
    }

    /** Such a server would serve a numbered subsystem under the NQN of an ended publication. */
    @Test
    void refusesTheSubsystemQueryOfAnUnsupportedServer() {
        ByteBuffer query =
                ByteBuffer.wrap(
                        Requests.Query.newBuilder()
                                .setListSubsystems("nqn.host")
                                .build()
                                .toByteArray());

        assertEquals(
                ErrorCode.WRONG_VERSION,
                assertThrows(StorageException.class, () -> QueryCodec.fromBytes(query)).code());
    }
}
