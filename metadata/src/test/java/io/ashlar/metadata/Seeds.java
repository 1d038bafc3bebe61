package io.ashlar.metadata;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** The seeds of a slow randomized test. Only the first runs without {@code -Dashlar.full=true}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@ArgumentsSource(Seeds.Provider.class)
public @interface Seeds {
    long[] value();

    /** Supplies the selected seeds to JUnit. */
    final class Provider extends AnnotationBasedArgumentsProvider<Seeds> {
        @Override
        protected Stream<Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context, Seeds seeds) {
            return Arrays.stream(seeds.value())
                    .limit(Boolean.getBoolean("ashlar.full") ? Long.MAX_VALUE : 1)
                    .mapToObj(Arguments::of);
        }
    }
}
