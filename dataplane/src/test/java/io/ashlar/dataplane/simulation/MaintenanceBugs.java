package io.ashlar.dataplane.simulation;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.MaintenanceWindow;

/** Planted bugs in maintenance mode. */
final class MaintenanceBugs {
    private MaintenanceBugs() {}

    /** The check of spare copies overlooks the other servers that are in maintenance mode. */
    static final class OthersIgnored implements BugInjector {
        @Override
        public Answer decides(Catalog catalog, Command command) {
            Answer answer = catalog.submit(command);
            return command instanceof Command.EnterMaintenance enter
                            && answer instanceof Answer.Rejected refusal
                            && refusal.message().contains("is in maintenance mode")
                    ? catalog.submit(
                            new Command.EnterMaintenance(
                                    enter.server(), enter.duration(), MaintenanceWindow.Check.NONE))
                    : answer;
        }
    }

    /** Maintenance mode ends with the server's session. */
    static final class EndsWithSession implements BugInjector {
        @Override
        public Answer decides(Catalog catalog, Command command) {
            if (command instanceof Command.ExpireServer expired) {
                catalog.submit(new Command.ExitMaintenance(expired.server()));
            }
            return catalog.submit(command);
        }
    }
}
