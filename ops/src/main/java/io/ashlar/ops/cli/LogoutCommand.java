package io.ashlar.ops.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cli.config.Login;
import io.ashlar.ops.cli.config.LoginFile;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.DoneReport;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code ashlar logout}. */
@Command(
        name = "logout",
        description = "Deletes the saved login. The token stays valid until it is revoked.")
record LogoutCommand(Session session, Map<String, String> environment) implements Runnable {
    @Override
    public void run() {
        Login login =
                LoginFile.of(environment)
                        .filter(LoginFile::exists)
                        .orElseThrow(
                                () -> new StorageException(ErrorCode.NOT_FOUND, "not logged in"))
                        .delete();
        session.print(new DoneReport("logged out of", login.toString()));
    }
}
