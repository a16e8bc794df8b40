package io.caxton.client.codec;

import com.google.common.reflect.TypeToken;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How a record or a plain class maps to a JSON object.
 *
 * @param fields the fields by JSON name, for a record in the order of its components
 * @param tag the value of the "type" field, if the class has a sealed supertype
 */
record ObjectLayout(Constructor<?> constructor, Map<String, Field> fields, Optional<String> tag) {
  static final String TAG_FIELD = "type";

  private static final ClassValue<ObjectLayout> LAYOUTS =
      new ClassValue<>() {
        @Override
        protected ObjectLayout computeValue(Class<?> type) {
          try {
            return inspect(type);
          } catch (ReflectiveOperationException | InaccessibleObjectException e) {
            throw new IllegalArgumentException(
                "the JSON codec does not support "
                    + type.getName()
                    + ". Use a record, a sealed interface or a class with a no-argument constructor"
                    + " in an open package, or add a format with Codec.json().with(...)",
                e);
          }
        }
      };

  static ObjectLayout of(Class<?> type) {
    return LAYOUTS.get(type);
  }

  static String nameOf(Class<?> type) {
    return nameOf(type, type.getSimpleName());
  }

  static String nameOf(Enum<?> constant) {
    try {
      return nameOf(constant.getDeclaringClass().getField(constant.name()), constant.name());
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String nameOf(AnnotatedElement element, String javaName) {
    JsonName name = element.getAnnotation(JsonName.class);
    return name == null ? javaName : name.value();
  }

  /** Creates an instance from one value for each field. */
  Object create(List<Object> values) throws ReflectiveOperationException {
    if (constructor.getDeclaringClass().isRecord()) {
      return constructor.newInstance(values.toArray());
    }
    Object instance = constructor.newInstance();
    int index = 0;
    for (Field field : fields.values()) {
      field.set(instance, SortedContainers.orderedLike(field.get(instance), values.get(index++)));
    }
    return instance;
  }

  boolean accepts(String name) {
    if (fields.containsKey(name) || (tag.isPresent() && name.equals(TAG_FIELD))) {
      return true;
    }
    JsonIgnoreUnknown ignored =
        constructor.getDeclaringClass().getAnnotation(JsonIgnoreUnknown.class);
    return ignored != null
        && (ignored.value().length == 0 || List.of(ignored.value()).contains(name));
  }

  private static ObjectLayout inspect(Class<?> type) throws ReflectiveOperationException {
    // JDK classes such as Date keep their value in transient fields, which would be lost silently.
    if (type.getName().startsWith("java.")
        || Modifier.isAbstract(type.getModifiers())
        || type.isAnonymousClass()
        || type.isHidden()) {
      throw new InstantiationException(type.getName());
    }
    List<Field> fields = fieldsOf(type);
    Constructor<?> constructor =
        type.isRecord()
            ? type.getDeclaredConstructor(
                fields.stream().map(Field::getType).toArray(Class<?>[]::new))
            : type.getDeclaredConstructor();
    constructor.setAccessible(true);
    boolean tagged = TypeToken.of(type).getTypes().rawTypes().stream().anyMatch(Class::isSealed);
    Map<String, Field> byName = new LinkedHashMap<>();
    for (Field field : fields) {
      field.setAccessible(true);
      String name = nameOf(field, field.getName());
      if (byName.put(name, field) != null || (tagged && name.equals(TAG_FIELD))) {
        throw new IllegalArgumentException(
            "%s would have two JSON fields named \"%s\". Rename the field with @JsonName"
                .formatted(type.getName(), name));
      }
    }
    return new ObjectLayout(
        constructor, byName, tagged ? Optional.of(nameOf(type)) : Optional.empty());
  }

  static boolean isStored(Field field) {
    return !field.isSynthetic()
        && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
  }

  private static List<Field> fieldsOf(Class<?> type) throws NoSuchFieldException {
    List<Field> fields = new ArrayList<>();
    if (type.isRecord()) {
      for (RecordComponent component : type.getRecordComponents()) {
        fields.add(type.getDeclaredField(component.getName()));
      }
      return fields;
    }
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      fields.addAll(List.of(owner.getDeclaredFields()));
    }
    fields.removeIf(field -> !isStored(field));
    // The JVM lists fields in no specified order.
    fields.sort(Comparator.comparing(Field::getName));
    return fields;
  }
}
