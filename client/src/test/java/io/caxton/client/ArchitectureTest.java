package io.caxton.client;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.anyElementThat;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.codeUnits;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.caxton.client.agent.AgentStats;
import io.caxton.client.agent.AttemptEnd;
import io.caxton.client.agent.Charges;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.EffectUnknown;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.OperationFailed;
import io.caxton.client.agent.RecoveryReport;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.StepsApart;
import io.caxton.client.agent.StopReason;
import io.caxton.client.agent.Suspended;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.TaskHandler;
import org.junit.jupiter.api.Test;

/** The walls of the house, as far as the client has them. */
class ArchitectureTest {
  /** What programs use; all other packages are internal. */
  private static final String[] API = {
    "io.caxton.client",
    "io.caxton.client.agent",
    "io.caxton.client.agent.state",
    "io.caxton.client.durable",
    "io.caxton.client.run",
    "io.caxton.client.store",
    "io.caxton.client.value",
    "io.caxton.client.codec",
    "io.caxton.client.langchain4j"
  };

  private static final String[] PROGRAMS = {
    "io.caxton.client.cli..", "io.caxton.client.cluster..", "io.caxton.client.console.."
  };

  private static final JavaClasses CLIENT =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.caxton.client");

  @Test
  void shouldKnowNeitherServerNorStateMachineNorRatis() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.caxton.server..", "io.caxton.state..", "io.caxton.jepsen..", "org.apache.ratis..")
        .check(CLIENT);
  }

  /**
   * The words of the agent SDK, which programs name, are released in the package of its builders.
   * They need nothing else of the client, so whatever uses them closes no circle.
   */
  private static final DescribedPredicate<JavaClass> WORDS =
      belongToAnyOf(
              AgentStats.class,
              AttemptEnd.class,
              RetryAfter.class,
              Charges.class,
              EffectCall.class,
              EffectFailed.class,
              OperationFailed.class,
              EffectPolicy.class,
              FinalFailure.class,
              EffectUnknown.class,
              Run.class,
              Suspended.class,
              RecoveryReport.class,
              StepsApart.class,
              StopReason.class,
              TaskContext.class,
              TaskHandler.class)
          .onResultOf(JavaClass::getBaseComponentType)
          .as("words of the agent SDK");

  @Test
  void shouldHaveNoCircleBetweenPackages() {
    slices()
        .matching("io.caxton.(**)")
        .should()
        .beFreeOfCycles()
        .ignoreDependency(alwaysTrue(), WORDS)
        .check(CLIENT);
    noClasses()
        .that(WORDS)
        .should()
        .dependOnClassesThat(resideInAPackage("io.caxton.client..").and(not(WORDS)))
        .check(CLIENT);
  }

  /** Programs are compiled against what they see here: nothing of the parts below may show. */
  @Test
  void shouldShowNoInternalClassInThePublicApi() {
    DescribedPredicate<JavaClass> internal =
        resideInAPackage("io.caxton.client..").and(not(resideInAnyPackage(API)));
    codeUnits()
        .that()
        .areDeclaredInClassesThat()
        .resideInAnyPackage(API)
        .and()
        .areDeclaredInClassesThat()
        .arePublic()
        .and()
        .haveFullNameNotMatching("io.caxton.client.(run|value).*<init>.*")
        .and()
        .arePublic()
        .should()
        .notHaveRawReturnType(internal)
        .andShould()
        .notHaveRawParameterTypes(anyElementThat(internal))
        .check(CLIENT);
  }

  @Test
  void shouldUseStatusOnlyInErrorMappingAndTheCallStream() {
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(GrpcErrors|MultiplexedCalls|TokenCredentials)(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("io\\.grpc\\.Status.*")
        .check(CLIENT);
  }

  @Test
  void shouldKeepNettyInOneClass() {
    noClasses()
        .that()
        .doNotHaveSimpleName("Channels")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.grpc.netty..")
        .check(CLIENT);
  }

  @Test
  void shouldBuildTheAgentOnThePublicClientAlone() {
    noClasses()
        .that()
        .resideInAPackage("io.caxton.client.agent..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.grpc..",
            "io.caxton.client.batch..",
            "io.caxton.client.call..",
            "io.caxton.client.checkpoint..",
            "io.caxton.client.cli..",
            "io.caxton.client.failure..",
            "io.caxton.client.node..",
            "io.caxton.client.stream..")
        .check(CLIENT);
  }

  @Test
  void shouldKeepTheLibraryApartFromTheProgramsThatUseIt() {
    noClasses()
        .that()
        .resideOutsideOfPackages(PROGRAMS)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(PROGRAMS)
        .orShould()
        .dependOnClassesThat()
        .resideInAnyPackage("picocli..", "me.tongfei..")
        .check(CLIENT);
  }

  @Test
  void shouldUseGsonOnlyInTheCodec() {
    noClasses()
        .that()
        .resideOutsideOfPackages(PROGRAMS)
        .and()
        .resideOutsideOfPackage("io.caxton.client.codec")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("com.google.gson..")
        .check(CLIENT);
  }
}
