package io.caxton.client.codec;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Discards JSON fields that the record does not have, instead of rejecting them. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface JsonIgnoreUnknown {
  /** The names to discard, such as those of removed components. The default is every name. */
  String[] value() default {};
}
