package io.caxton.server.ratis.peer;

import java.lang.reflect.Method;

/** A method that Ratis keeps to itself. One that a new version lacks fails the start. */
public final class RatisMethod {
  private final Method method;

  /**
   * @param owner a class in {@code org.apache.ratis.server.impl}
   */
  public RatisMethod(String owner, String name, Class<?>... parameters) {
    try {
      method =
          Class.forName("org.apache.ratis.server.impl." + owner)
              .getDeclaredMethod(name, parameters);
      method.setAccessible(true);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis lacks " + owner + "." + name, e);
    }
  }

  public Object call(Object target, Object... arguments) {
    try {
      return method.invoke(target, arguments);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(method + " failed", e);
    }
  }
}
