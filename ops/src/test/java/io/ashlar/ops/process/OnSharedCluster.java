package io.ashlar.ops.process;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides one shared cluster of six processes, started for the first test and stopped after the
 * last. Each test gets it with all processes running and no volumes.
 */
final class OnSharedCluster implements ParameterResolver, AfterEachCallback {

    private static final Namespace OURS = Namespace.create(OnSharedCluster.class);

    private static LocalCluster cluster(ExtensionContext context) {
        // The root store closes the cluster when all tests in this JVM have finished.
        return context.getRoot()
                .getStore(OURS)
                .getOrComputeIfAbsent(
                        LocalCluster.class,
                        name -> LocalCluster.start("shared", 3),
                        LocalCluster.class);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == LocalCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        cluster(context).restore();
    }
}
