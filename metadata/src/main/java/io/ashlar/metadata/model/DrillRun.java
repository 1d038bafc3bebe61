package io.ashlar.metadata.model;

/**
 * Identifies one restore drill. A runner's commands are accepted only while this drill runs.
 *
 * @param job the id of the backup schedule
 * @param epoch the number of drills of that schedule that have started, including this one
 * @param runner the id of the runner's session
 */
public record DrillRun(long job, long epoch, long runner) {}
