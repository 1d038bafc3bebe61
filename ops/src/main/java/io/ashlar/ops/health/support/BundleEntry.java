package io.ashlar.ops.health.support;

import java.util.concurrent.Callable;

/**
 * One file of a support bundle.
 *
 * @param name its path in the archive
 * @param content collects its text. It may fail or hang
 */
public record BundleEntry(String name, Callable<String> content) {}
