package io.caxton.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Errors;
import org.junit.jupiter.api.Test;

/** The walls of the house, as far as the server has them. */
class ArchitectureTest {
  private static final SliceAssignment PACKAGES =
      new SliceAssignment() {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
          return SliceIdentifier.of(javaClass.getPackageName());
        }

        @Override
        public String getDescription() {
          return "packages";
        }
      };

  private static final JavaClasses SERVER =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.caxton.server");

  @Test
  void shouldKnowRatisInItsPackagesOnly() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.caxton.server.ratis..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.ratis..")
        .check(SERVER);
  }

  @Test
  void shouldKeepThePortFreeOfWhatIsBehindIt() {
    noClasses()
        .that()
        .resideInAPackage("io.caxton.server.consensus")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.caxton.server.ratis..", "io.caxton.state..")
        .check(SERVER);
  }

  /**
   * A client would otherwise repeat a write that an earlier attempt applied. Reads give NOT_FOUND.
   */
  @Test
  void shouldLeaveConclusiveErrorsToTheStateMachine() {
    for (var reason : ErrorReason.getDescriptor().getValues()) {
      if (reason.getOptions().getExtension(Errors.rule).getConclusive()
          && reason.getNumber() != ErrorReason.NOT_FOUND_VALUE) {
        noClasses().should().accessField(ErrorReason.class, reason.getName()).check(SERVER);
      }
    }
  }

  @Test
  void shouldKnowNoClient() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.caxton.client..", "io.caxton.jepsen..")
        .check(SERVER);
  }

  @Test
  void shouldSpeakStatusInOneClassAndWhereCallsAreMadeOnly() {
    noClasses()
        .that()
        .haveNameNotMatching(
            ".*\\.(GrpcErrors|GuardedCall|ResponseBound|AccessPropagation)(\\$.*)?")
        .and()
        .resideOutsideOfPackages("io.caxton.server.http.call", "io.caxton.server.grpc.multiplex")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("io\\.grpc\\.Status.*")
        .check(SERVER);
  }

  @Test
  void shouldHaveNoCircleOfPackages() {
    slices().assignedFrom(PACKAGES).should().beFreeOfCycles().check(SERVER);
  }

  @Test
  void shouldKeepOnlyTheEntryPointsInTheRootPackage() {
    assertThat(SERVER.getPackage("io.caxton.server").getClasses())
        .filteredOn(JavaClass::isTopLevelClass)
        .extracting(JavaClass::getSimpleName)
        .isSubsetOf("Main", "EmbeddedNode", "package-info")
        .contains("Main");
  }
}
