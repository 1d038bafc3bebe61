package io.ashlar.metadata.codec;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.JoinTokenRow;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.model.SecretTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Sample rows of the built-in authority. */
public final class MachineSamples {

    public static final Machine MEMBER =
            new Machine(
                    "a",
                    Machine.Role.MEMBER,
                    "a".repeat(64),
                    Optional.of(new HostPort("10.0.0.1", 10802)),
                    Optional.of(new HostPort("a.example", 443)),
                    List.of());
    public static final Machine HOST = host("b");
    public static final MachineList LIST =
            new MachineList(2, "c".repeat(64), 120_000, List.of(MEMBER, HOST));
    public static final JoinTokenRow TOKEN =
            new JoinTokenRow(
                    "d".repeat(64), Machine.Role.HOST, HOST.volumes(), 77, Optional.of(HOST));

    public static final MachineList REPLACING =
            LIST.withKeys(
                    List.of(
                            new KeyState(
                                    KeyState.SEALING,
                                    "1".repeat(64),
                                    Optional.of("2".repeat(64)),
                                    List.of("3".repeat(64)))));
    public static final Command ANNOUNCEMENT =
            new Command.ReplaceKeys(
                    KeyState.Step.ANNOUNCE,
                    List.of(new KeyState.Change(KeyState.SEALING, "1".repeat(64), "2".repeat(64))));
    public static final SealedSecret SEALED =
            new SealedSecret(SealedSecret.Kind.STORE, "main", List.of("old"));
    public static final SealedSecret RESEALED =
            new SealedSecret(SealedSecret.Kind.STORE, "main", List.of("new"));
    public static final SecretTime TIME = new SecretTime(KeyState.SEALING, 77);

    private MachineSamples() {}

    /** Returns a host whose name and key consist of one hexadecimal digit. */
    public static Machine host(String digit) {
        return new Machine(
                digit,
                Machine.Role.HOST,
                digit.repeat(64),
                Optional.empty(),
                Optional.empty(),
                List.of("db*", "log"));
    }

    public static Command createToken(String hash) {
        return new Command.CreateJoinToken(
                hash, Machine.Role.HOST, HOST.volumes(), Duration.ofHours(1));
    }
}
