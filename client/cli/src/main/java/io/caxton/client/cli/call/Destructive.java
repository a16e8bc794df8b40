package io.caxton.client.cli.call;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a {@link ClientCommand} that deletes, ends or overrides something in one fleet. Its
 * previews, results and errors name that fleet, which may come from a forgotten variable.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Destructive {}
