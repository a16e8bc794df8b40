package io.caxton.client;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

class EnvironmentTest {
  @TestFactory
  Stream<DynamicTest> shouldAgreeWithTheOtherClients() throws IOException {
    return EnvironmentCases.run(Path.of("src/test/resources"), EnvironmentTest::builder);
  }

  private static ClientBuilder builder(EnvironmentCases.Case example) {
    Function<String, Optional<String>> given =
        name -> Optional.ofNullable(example.given().get(name));
    Function<String, Optional<Path>> file = name -> given.apply(name).map(Path::of);
    ClientBuilder builder = CaxtonClient.builder().environment(example.env());
    given.apply("addresses").ifPresent(builder::addresses);
    given.apply("fleet").ifPresent(builder::fleet);
    file.apply("token-file").ifPresent(builder::tokenFile);
    if (example.given().keySet().stream().anyMatch(name -> name.startsWith("tls"))) {
      builder.tls(
          new TlsFiles(file.apply("tls-ca"), file.apply("tls-certificate"), file.apply("tls-key")));
    }
    return builder;
  }
}
