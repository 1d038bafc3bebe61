package io.ashlar.dataplane.store.log.task;

import io.ashlar.dataplane.store.StoreAnswer;
import java.io.IOException;
import java.util.ArrayDeque;

/**
 * Runs scans of large block maps in small steps between requests, so that they do not block other
 * requests. Runs on the device thread.
 */
public final class IncrementalJobs {

    /** The number of pages per step. Each may need a disk read. */
    public static final int PAGES = 128;

    /** One scan. */
    public interface Job {

        /** Processes up to {@code pages} pages, and returns whether the job is finished. */
        boolean step(int pages) throws IOException;

        /** Called if the device fails before the job is finished. */
        void failed(StoreAnswer.Failed failed);
    }

    private final ArrayDeque<Job> jobs = new ArrayDeque<>();

    /** Runs the job's first step at once, and queues the rest. */
    public void begin(Job job) throws IOException {
        if (!job.step(PAGES)) {
            jobs.add(job);
        }
    }

    public boolean busy() {
        return !jobs.isEmpty();
    }

    /** Runs one step of the oldest job. */
    public void step() throws IOException {
        Job job = jobs.peek();
        if (job != null && job.step(PAGES)) {
            jobs.remove(job);
        }
    }

    public void fail(StoreAnswer.Failed failed) {
        jobs.forEach(job -> job.failed(failed));
        jobs.clear();
    }
}
