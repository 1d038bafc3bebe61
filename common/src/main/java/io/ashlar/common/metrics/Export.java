package io.ashlar.common.metrics;

/** A running metrics endpoint. Closing it stops the endpoint. */
public interface Export extends AutoCloseable {

    @Override
    void close();
}
