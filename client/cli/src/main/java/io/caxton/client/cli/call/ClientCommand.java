package io.caxton.client.cli.call;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.v1.ErrorReason;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that asks a cluster something. */
@Command(mixinStandardHelpOptions = true)
public abstract class ClientCommand implements Callable<Integer> {
  @Mixin protected Connection connection;
  @Spec protected CommandSpec spec;

  private Optional<String> namedFleet = Optional.empty();

  /** Does the work; gives the exit code. */
  public abstract int run(CaxtonClient client) throws Exception;

  @Override
  public final Integer call() throws Exception {
    try (CaxtonClient client = connection.open()) {
      namedFleet = fleetToName(client);
      return run(client);
    }
  }

  /** Returns the fleet that this invocation changes, if the command is {@link Destructive}. */
  protected Optional<String> fleetToName(CaxtonClient client) {
    return getClass().isAnnotationPresent(Destructive.class)
        ? Optional.of(client.fleet().name())
        : Optional.empty();
  }

  public Optional<String> namedFleet() {
    return namedFleet;
  }

  public static <T> T join(CompletableFuture<T> call) {
    return CaxtonException.join(call);
  }

  /** Rejects an option that was given although it has no effect without {@code needed}. */
  protected void requireFor(String option, boolean present, String needed) {
    if (!present && given(option)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          option + " has no effect without " + needed,
          "Add " + needed + ", or omit " + option + ".");
    }
  }

  protected boolean given(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  /** Reads a resource that may not exist. */
  public static <T> Optional<T> ifFound(CompletableFuture<T> read) {
    try {
      return Optional.of(join(read));
    } catch (CaxtonException failure) {
      if (failure.reason() == ErrorReason.NOT_FOUND) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  public PrintWriter out() {
    return spec.commandLine().getOut();
  }

  public PrintWriter err() {
    return spec.commandLine().getErr();
  }

  /** Prints the object for scripts, or the text for people. */
  public void print(Supplier<Map<String, Object>> object, Supplier<?> text) {
    PrintWriter out = out();
    if (connection.json()) {
      Map<String, Object> fields = new LinkedHashMap<>(object.get());
      namedFleet.ifPresent(fleet -> fields.putIfAbsent("fleet", fleet));
      out.println(Json.of(fields));
    } else {
      out.println(text.get().toString().stripTrailing());
      namedFleet.ifPresent(fleet -> out.println("fleet: " + fleet));
    }
    out.flush();
  }
}
