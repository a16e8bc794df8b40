package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Every test of this module has tags by which bin/test can select it. */
@Tag("packaging")
class TagsTest {
  private static final List<String> TIERS = List.of("slow", "long");
  private static final List<Class<?>> CLASSES =
      ReflectionSupport.findAllClassesInClasspathRoot(
          URI.create(TagsTest.class.getProtectionDomain().getCodeSource().getLocation().toString()),
          type -> !Modifier.isAbstract(type.getModifiers()) && !tests(type).isEmpty(),
          name -> !name.contains("$"));

  @Test
  void shouldGiveEachClassOneAreaAndNoUnknownTag() throws IOException {
    String script = Files.readString(Path.of(System.getProperty("caxton.home"), "bin/test"));
    List<String> areas = List.of(script.split("tagged_areas=\"")[1].split("\"")[0].split(" "));

    assertThat(CLASSES).isNotEmpty();
    for (Class<?> type : CLASSES) {
      assertThat(tags(type))
          .filteredOn(tag -> !TIERS.contains(tag))
          .as("%s needs one @Tag out of %s", type, areas)
          .hasSize(1)
          .isSubsetOf(areas);
      for (Method test : tests(type)) {
        assertThat(tags(test)).as("the tags of %s", test).isSubsetOf(TIERS);
      }
    }
  }

  @Test
  void shouldKeepClustersOutOfTheQuickTier() {
    for (Class<?> type : CLASSES) {
      if (AnnotationSupport.findAnnotatedFields(type, RegisterExtension.class).stream()
          .map(Field::getType)
          .anyMatch(Set.of(Clusters.class, SharedCluster.class)::contains)) {
        assertThat(tags(type)).as("%s starts server processes", type).containsAnyElementsOf(TIERS);
      }
    }
  }

  private static List<Method> tests(Class<?> type) {
    return AnnotationSupport.findAnnotatedMethods(
        type, Testable.class, HierarchyTraversalMode.TOP_DOWN);
  }

  private static List<String> tags(AnnotatedElement element) {
    return AnnotationSupport.findRepeatableAnnotations(element, Tag.class).stream()
        .map(Tag::value)
        .toList();
  }
}
