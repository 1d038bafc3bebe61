package io.ashlar.ops.runner;

import io.ashlar.common.metrics.Meaning;

/** The current values of the status metrics of a runner, the daemon that runs scheduled backups. */
record RunnerReading(
        @Meaning("Whether it has a session with the metadata group.") boolean registered,
        @Meaning("Whether it is running a job.") boolean busy,
        @Meaning("Duration of the current run; 0 if there is none.") double runSeconds,
        @Meaning("The part of the current volume that is done, from 0 to 1.") double progress,
        @Meaning("Stores that have stopped answering, and have not answered since.")
                int unresponsiveStores,
        @Meaning("Cancelled runs whose threads have not ended yet.") int cancelledRuns) {}
