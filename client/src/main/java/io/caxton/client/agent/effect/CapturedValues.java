package io.caxton.client.agent.effect;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Primitives;
import io.caxton.client.agent.EffectCall;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Digests the immutable values that an effect's lambda captures, and ignores other objects. */
public final class CapturedValues {
  private static final int DEPTH_MAX = 4;

  /** A call that the SDK has put around the user's code. */
  public interface Wrapper {
    EffectCall<?> code();
  }

  private CapturedValues() {}

  /** Returns 0 if there are none. Only keys that differ in their digits can have equal digests. */
  static int digest(String key, EffectCall<?> call) {
    List<Object> values = new ArrayList<>();
    try {
      if (!(call instanceof AdapterCall)) {
        collect(call instanceof Wrapper wrapper ? wrapper.code() : call, 0, values);
      }
    } catch (IllegalAccessException | InaccessibleObjectException hidden) {
      return 0;
    }
    // A loop's index stays with the key when its item moves.
    for (String index : Splitter.on(CharMatcher.inRange('0', '9').negate()).split(key)) {
      values.stream()
          .filter(each -> each instanceof Integer && each.toString().equals(index))
          .findFirst()
          .ifPresent(values::remove);
    }
    if (values.isEmpty()) {
      return 0;
    }
    var hasher = Hashing.murmur3_32_fixed().newHasher().putUnencodedChars(Keys.withoutDigits(key));
    values.forEach(each -> hasher.putInt(0).putUnencodedChars(each.toString()));
    return hasher.hash().asInt();
  }

  private static void collect(Object value, int depth, List<Object> values)
      throws IllegalAccessException {
    if (value == null || depth > DEPTH_MAX) {
      return;
    }
    Class<?> type = value.getClass();
    if (value instanceof Enum<?> constant) {
      values.add(constant.name());
    } else if (value instanceof String
        || value instanceof UUID
        || value instanceof BigDecimal
        || Primitives.isWrapperType(type)) {
      // Only a variable of the lambda itself can be an index.
      values.add(depth == 1 ? value : value.toString());
    } else if (type.isRecord() || type.isHidden()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          field.setAccessible(true);
          collect(field.get(value), depth + 1, values);
        }
      }
    }
  }
}
