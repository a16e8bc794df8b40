package io.caxton.client.codec;

import com.google.common.base.Suppliers;
import com.google.common.primitives.Primitives;
import com.google.common.reflect.TypeToken;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A Java type with its type arguments resolved. Resolution is slow, so results are cached. */
final class ResolvedType {
  private static final Map<Type, ResolvedType> CACHE = new ConcurrentHashMap<>();

  private final TypeToken<?> token;
  private final Class<?> raw;
  private final Map<Type, ResolvedType> members = new ConcurrentHashMap<>();
  private final Supplier<Map<String, ResolvedType>> subtypes =
      Suppliers.memoize(this::findSubtypes);

  private ResolvedType(Type type) {
    token = TypeToken.of(type);
    raw = token.getRawType();
  }

  static ResolvedType of(Type type) {
    return type instanceof WildcardType wildcard
        ? of(wildcard.getUpperBounds()[0])
        : CACHE.computeIfAbsent(type, ResolvedType::new);
  }

  Class<?> raw() {
    return raw;
  }

  /** Whether the type has only JSON's own values, which decoding cannot change. */
  boolean isPlain() {
    if (raw == List.class) {
      return argument(List.class, 0).raw != List.class && argument(List.class, 0).isPlain();
    }
    return raw == Object.class || raw == String.class || Primitives.unwrap(raw).isPrimitive();
  }

  /** Resolves the declared type of one of this type's fields. */
  ResolvedType member(Type declared) {
    return members.computeIfAbsent(declared, type -> of(token.resolveType(type).getType()));
  }

  /** Returns a type argument of a supertype, such as the value type of {@code Map}. */
  ResolvedType argument(Class<?> supertype, int index) {
    return member(supertype.getTypeParameters()[index]);
  }

  ResolvedType arrayComponent() {
    return of(token.getComponentType().getType());
  }

  /** Returns the concrete subtypes of a sealed type by their JSON names. */
  Map<String, ResolvedType> subtypes() {
    return subtypes.get();
  }

  private Map<String, ResolvedType> findSubtypes() {
    Map<String, ResolvedType> found = new TreeMap<>();
    addSubtypes(raw, found);
    return found;
  }

  private void addSubtypes(Class<?> type, Map<String, ResolvedType> found) {
    if (type.isEnum() || !Modifier.isAbstract(type.getModifiers())) {
      ResolvedType other = found.put(ObjectLayout.nameOf(type), of(resolveSubtype(type)));
      if (other != null && other.raw != type) {
        throw new IllegalArgumentException(
            "%s and %s have the same JSON name. Rename one with @JsonName"
                .formatted(other.raw.getName(), type.getName()));
      }
    }
    if (type.isSealed() && !type.isEnum()) {
      for (Class<?> subtype : type.getPermittedSubclasses()) {
        addSubtypes(subtype, found);
      }
    }
  }

  private Type resolveSubtype(Class<?> type) {
    try {
      return type.getTypeParameters().length == 0 ? type : token.getSubtype(type).getType();
    } catch (IllegalArgumentException otherArguments) {
      // No value of this type is such a subtype, but its siblings must stay readable.
      return type;
    }
  }

  /** Returns the name without packages and enclosing classes, for error messages. */
  @Override
  public String toString() {
    return token.toString().replaceAll("\\w+[.$]\\d*", "");
  }
}
