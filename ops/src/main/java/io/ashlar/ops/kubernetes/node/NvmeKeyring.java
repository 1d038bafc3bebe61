package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.psk.TlsPsk;
import io.ashlar.ops.tool.Tool;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The kernel's keyring with the pre-shared keys for NVMe over TLS. */
interface NvmeKeyring {

    /** Returns the serial number of each key, by its identity. */
    Map<String, Integer> list();

    /** Adds a key whose identity is new, and returns its serial number. */
    int add(TlsPsk psk);

    void remove(int serial);

    /** The keyring of this machine. */
    record Local() implements NvmeKeyring {
        private static final Tool KEYCTL = new Tool("keyctl", "keyutils");
        private static final String NAME = "%:.nvme";
        private static final Pattern LINE = Pattern.compile("(?m)^ *(\\d+) .* psk: (.+)$");

        @Override
        public Map<String, Integer> list() {
            Tool.Ended shown = KEYCTL.end("show", NAME);
            if (shown.code() != 0) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "NVMe over TLS needs Linux 6.12 with CONFIG_NVME_TCP_TLS: "
                                + shown.output().strip());
            }
            return LINE.matcher(shown.output())
                    .results()
                    .collect(
                            Collectors.toMap(
                                    line -> line.group(2),
                                    line -> Integer.parseInt(line.group(1))));
        }

        @Override
        public int add(TlsPsk psk) {
            return Integer.parseInt(
                    KEYCTL.reading(psk.secret())
                            .run("padd", "psk", psk.identity().toString(), NAME)
                            .strip());
        }

        @Override
        public void remove(int serial) {
            KEYCTL.run("unlink", Integer.toString(serial), NAME);
        }
    }
}
