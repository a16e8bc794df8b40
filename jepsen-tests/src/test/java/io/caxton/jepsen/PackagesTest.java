package io.caxton.jepsen;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What holds for the main code of every module: this one sees them all. */
@Tag("packaging")
@Tag("long")
class PackagesTest {
  /** Programs import its classes by these names. */
  private static final String RELEASED = "io.caxton.client";

  /** Names that a module has twice. */
  private static final Set<String> TWICE =
      Set.of(
          // One of the two is public API.
          "io.caxton.client Progress");

  private static final JavaClasses ALL =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages(
              "io.caxton.state", "io.caxton.server", "io.caxton.client", "io.caxton.jepsen");

  private static List<JavaClass> topLevel() {
    return ALL.stream()
        .filter(JavaClass::isTopLevelClass)
        .filter(type -> !type.getSimpleName().equals("package-info"))
        .toList();
  }

  /** As in io.caxton.client: each module has such a root. */
  private static String module(JavaClass type) {
    return String.join(".", List.of(type.getPackageName().split("\\.")).subList(0, 3));
  }

  @Test
  void shouldHoldNothingButPublicApiInTheClientsRootPackage() {
    assertThat(topLevel())
        .filteredOn(type -> type.getPackageName().equals(RELEASED))
        .isNotEmpty()
        .allMatch(type -> type.getModifiers().contains(JavaModifier.PUBLIC));
  }

  @Test
  void shouldNameNoTwoClassesOfAModuleAlike() {
    Map<String, Long> alike =
        new TreeMap<>(
            topLevel().stream()
                .collect(
                    groupingBy(type -> module(type) + " " + type.getSimpleName(), counting())));
    alike.entrySet().removeIf(name -> name.getValue() == 1 || TWICE.contains(name.getKey()));

    assertThat(alike).isEmpty();
  }

  @Test
  void shouldHaveNoCirclesBetweenThePackagesOfThisModule() {
    slices().matching("io.caxton.jepsen.(**)").should().beFreeOfCycles().check(ALL);
  }

  @Test
  void shouldKeepTheCommandLineFreeOfCyclesAndTransportClasses() {
    JavaClasses cli =
        ALL.that(
            JavaClass.Predicates.resideInAnyPackage(
                "io.caxton.client.cli..",
                "io.caxton.client.cluster..",
                "io.caxton.client.console.."));
    slices().matching("io.caxton.client.(**)").should().beFreeOfCycles().check(cli);
    // These two only preload classes to shorten the start of a command.
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(LibrarySetup|TrainCommand)")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("io\\.grpc\\.(Status|netty).*")
        .check(cli);
  }
}
