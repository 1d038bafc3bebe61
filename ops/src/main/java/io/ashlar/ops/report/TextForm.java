package io.ashlar.ops.report;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Describes a string field in the OpenAPI file. The code that uses the field checks it. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface TextForm {
    /** All values. Generated clients refuse others, so a released list must never grow. */
    String[] values() default {};

    /** Whether it is a time in RFC 3339. */
    boolean time() default false;

    /** Whether it is the name of a volume or snapshot. */
    boolean name() default false;
}
