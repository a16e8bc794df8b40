package io.caxton.client.codec;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Allows a field to be missing, for example in data stored before the field was added. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface JsonDefault {
  /** The JSON that replaces a missing value, such as {@code 0}, {@code []} or {@code null}. */
  String value();
}
