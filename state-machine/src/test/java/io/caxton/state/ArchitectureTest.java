package io.caxton.state;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The walls of this module: what the core may not see. */
class ArchitectureTest {
  private static final DescribedPredicate<JavaClass> SNAPSHOTS =
      resideInAPackage("io.caxton.state.snapshot..");

  private static final JavaClasses CORE =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages("io.caxton.state");

  @Test
  void shouldKnowNeitherRaftNorGrpcNorAnyOtherModule() {
    noClasses()
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                "org.apache.ratis..",
                "io.grpc..",
                "io.caxton.server..",
                "io.caxton.client..",
                "io.caxton.jepsen.."))
        .check(CORE);
  }

  @Test
  void shouldUseMapDbInOnePackageOnly() {
    noClasses()
        .that(DescribedPredicate.not(SNAPSHOTS))
        .should()
        .dependOnClassesThat(resideInAPackage("org.mapdb.."))
        .check(CORE);
  }

  @Test
  void shouldHaveNoClockNoRandomnessAndNoThreadWhereItApplies() {
    noClasses()
        .that(DescribedPredicate.not(SNAPSHOTS))
        .should()
        .dependOnClassesThat(
            JavaClass.Predicates.assignableTo(Clock.class)
                .or(JavaClass.Predicates.assignableTo(Instant.class))
                .or(JavaClass.Predicates.assignableTo(Random.class))
                .or(JavaClass.Predicates.assignableTo(Thread.class))
                .or(JavaClass.Predicates.assignableTo(java.util.concurrent.Executor.class))
                .or(resideInAPackage("java.util.concurrent"))
                .or(resideInAPackage("java.util.concurrent.locks"))
                .or(resideInAPackage("java.util.random"))
                .or(resideInAPackage("java.io").and(DescribedPredicate.not(exception())))
                .or(resideInAPackage("java.nio.file..")))
        .check(CORE);
    noClasses()
        .that(DescribedPredicate.not(SNAPSHOTS))
        .should()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .check(CORE);
  }

  @Test
  void shouldReadNeitherTodaysDateNorTheTimeZoneDatabase() {
    noClasses()
        .that(DescribedPredicate.not(SNAPSHOTS))
        .should()
        .callMethodWhere(
            DescribedPredicate.describe(
                "now() or a time zone lookup",
                call ->
                    call.getTarget()
                        .getFullName()
                        .matches("java[.]time[.](.*[.]now|ZoneId[.]|zone[.]ZoneRulesProvider).*")))
        .check(CORE);
  }

  /** Words of refusals are stored: they must not depend on where a node was installed. */
  @Test
  void shouldFormatInNoLocaleOfTheMachine() {
    noClasses()
        .should()
        .callMethod(String.class, "formatted", Object[].class)
        .orShould()
        .callMethod(String.class, "format", String.class, Object[].class)
        .orShould()
        .callMethod(String.class, "toLowerCase")
        .orShould()
        .callMethod(String.class, "toUpperCase")
        .check(CORE);
  }

  /** Wording differs between builds, so only reads may use it. */
  @Test
  void shouldNotRewordTextWhileApplying() {
    noClasses()
        .that()
        .resideOutsideOfPackage("..wording")
        .and()
        .doNotHaveSimpleName("RecoveryRemarks")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("..wording")
        .check(CORE);
  }

  @Test
  void shouldHaveNoCircleBetweenPackages() {
    slices().matching("io.caxton.state.(*)..").should().beFreeOfCycles().check(CORE);
  }

  /** The root package wires all others together: none of them may reach back. */
  @Test
  void shouldSeeTheWholeFromTheTopOnly() {
    noClasses()
        .that()
        .resideInAPackage("io.caxton.state.*..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.caxton.state")
        .check(CORE);
  }

  private static DescribedPredicate<JavaClass> exception() {
    return JavaClass.Predicates.assignableTo(Throwable.class);
  }
}
