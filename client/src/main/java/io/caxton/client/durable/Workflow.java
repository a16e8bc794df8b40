package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.TaskHandler;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.effect.RunEnding;
import io.caxton.client.codec.Codec;
import io.caxton.client.codec.TypeRef;
import io.caxton.client.store.References;
import io.caxton.v1.Charge;
import io.caxton.v1.Label;
import io.caxton.v1.NewTask;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.Submitted;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The name and types of a durable function, shared by its callers and its {@link Worker}. Each run
 * is a task in the queue of that name. Immutable: options return a copy, and apply to the runs
 * submitted through that copy.
 */
public final class Workflow<I, O> {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:/-]{1,128}");

  private final NewTask template;
  private final Type inputType;
  private final Type outputType;
  private final Codec codec;

  private Workflow(NewTask template, Type inputType, Type outputType, Codec codec) {
    this.template = template;
    this.inputType = inputType;
    this.outputType = outputType;
    this.codec = codec;
  }

  /** Defines a workflow with JSON payloads. Use {@code Void.class} for no input or no result. */
  public static <I, O> Workflow<I, O> of(String name, Class<I> input, Class<O> output) {
    return named(name, input, output);
  }

  /** Defines a workflow with generic types, such as lists. */
  public static <I, O> Workflow<I, O> of(String name, TypeRef<I> input, TypeRef<O> output) {
    return named(name, input.type(), output.type());
  }

  private static <I, O> Workflow<I, O> named(String name, Type input, Type output) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the workflow name is '"
              + name
              + "', but must have 1 to 128 characters of [A-Za-z0-9._:/-]");
    }
    return new Workflow<>(NewTask.newBuilder().setQueue(name).build(), input, output, Codec.json());
  }

  public String name() {
    return template.getQueue();
  }

  public Codec codec() {
    return codec;
  }

  /** Sets the encoding of the input, the result, steps, effects and signals. */
  public Workflow<I, O> codec(Codec other) {
    return new Workflow<>(template, inputType, outputType, Objects.requireNonNull(other));
  }

  /** Sets how many exceptions and crashes end a run; 5 by default. Waiting uses no attempt. */
  public Workflow<I, O> retry(int attempts, Duration firstBackoff) {
    if (attempts < 1) {
      throw new IllegalArgumentException("attempts is " + attempts + ", but must be at least 1");
    }
    return with(
        template.toBuilder()
            .setRetry(
                RetryPolicy.newBuilder()
                    .setAttemptsMax(attempts)
                    .setBackoffInitialMillis(Math.toIntExact(firstBackoff.toMillis()))));
  }

  /** Limits how long the handler may run between two waits. There is no limit by default. */
  public Workflow<I, O> attemptTimeout(Duration limit) {
    return with(template.toBuilder().setAttemptTimeoutMillis(Math.toIntExact(limit.toMillis())));
  }

  /** Limits a whole run, including its waits. There is no limit by default. */
  public Workflow<I, O> totalTimeout(Duration limit) {
    return with(template.toBuilder().setTotalTimeoutMillis(limit.toMillis()));
  }

  /** Sets the priority in the queue, from 0 to 9; 9 goes first. */
  public Workflow<I, O> priority(int priority) {
    return with(template.toBuilder().setPriority(priority));
  }

  /** Makes runs with the same key execute one at a time, in submission order. */
  public Workflow<I, O> orderingKey(String key) {
    return with(template.toBuilder().setOrderingKey(key));
  }

  /**
   * Names the run's tenant. The queue takes turns among tenants, so one's backlog does not delay
   * the others. Children inherit the key unless they set their own. Requires feature level 11.
   */
  public Workflow<I, O> fairnessKey(String key) {
    return with(template.toBuilder().setFairnessKey(key));
  }

  public Workflow<I, O> label(String key, String value) {
    return with(template.toBuilder().addLabels(Label.newBuilder().setKey(key).setValue(value)));
  }

  /** Reserves these budget amounts for each attempt. */
  public Workflow<I, O> charges(Charge... charges) {
    return with(template.toBuilder().addAllCharges(List.of(charges)));
  }

  /**
   * Adds spending limits that a run shares with its descendants. Each replaces an earlier one of
   * its unit.
   */
  public Workflow<I, O> caps(Cap... caps) {
    NewTask.Builder changed = template.toBuilder().clearCaps();
    template.getCapsList().stream()
        .filter(old -> Stream.of(caps).noneMatch(cap -> cap.terms.getUnit().equals(old.getUnit())))
        .forEachOrdered(changed::addCaps);
    return with(changed.addAllCaps(Stream.of(caps).map(cap -> cap.terms).toList()));
  }

  /** Makes a run pause whenever it would fail, until an operator resumes it. */
  public Workflow<I, O> pauseOnFailure() {
    return with(template.toBuilder().setPauseOnFailure(true));
  }

  /**
   * Overrides options that the worker declares with their defaults. The names are fields of
   * NewTask, such as "priority".
   */
  public Workflow<I, O> without(String... fields) {
    NewTask.Builder changed = template.toBuilder().addAllClearedOptions(List.of(fields));
    Stream.of(fields)
        .map(NewTask.getDescriptor()::findFieldByName)
        .filter(Objects::nonNull)
        .forEach(changed::clearField);
    return with(changed);
  }

  /** What a worker declares. Pausing applies to all callers even if the other options do not. */
  Optional<NewTask> declaration(boolean allOptions) {
    return allOptions
        ? Optional.of(template.toBuilder().clearClearedOptions().build())
        : Optional.of(
                NewTask.newBuilder()
                    .setPauseOnFailure(template.getPauseOnFailure())
                    .addAllLabels(
                        template.getLabelsList().stream()
                            .filter(label -> label.getKey().equals(KeyedMethod.LABEL))
                            .toList())
                    .build())
            .filter(NewTask::getPauseOnFailure);
  }

  private Workflow<I, O> with(NewTask.Builder changed) {
    return new Workflow<>(changed.build(), inputType, outputType, codec);
  }

  /** Starts a run with a generated id. */
  public RunHandle<O> submit(CaxtonClient client, I input) {
    return submit(client, "", input);
  }

  /**
   * Starts a run and returns once it is stored. Submitting the same id and input again returns the
   * existing run.
   *
   * @throws CaxtonException with ALREADY_EXISTS if the id was used with another input
   */
  public RunHandle<O> submit(CaxtonClient client, String id, I input) {
    Submitted submitted =
        CaxtonException.join(
            client.tasks().submit(task(input, client.references()).setId(id).build()));
    return handle(client, id.isEmpty() ? submitted.getTaskId() : id);
  }

  /** Returns a handle to an existing run, without contacting the cluster. */
  public RunHandle<O> handle(CaxtonClient client, String id) {
    return new RunHandle<>(client, id, codec, outputType);
  }

  /** Adapts a handler for an {@link io.caxton.client.agent.Agent} that you configure yourself. */
  public TaskHandler taskHandler(WorkflowHandler<I, O> handler) {
    Objects.requireNonNull(handler, "handler");
    return task -> {
      DurableRun run = DurableRun.of(task, codec);
      // An unknown field is a mistake in a new run, but may have been removed since an older run
      // began.
      I input =
          Payloads.decodeInput(
              codec,
              task.payload(),
              inputType,
              run.hasEntries(),
              "the input of workflow '" + name() + "'");
      RunEnding ending = ((LiveRun) run.untyped()).ending();
      ending.allowContinuation(
          next ->
              Payloads.encode(
                  codec,
                  next,
                  inputType,
                  run.references(),
                  "the next input of workflow '" + name() + "'"));
      O result = handler.handle(run, input);
      return ending
          .returned(result)
          .orElseGet(
              () ->
                  Payloads.encode(
                      codec,
                      result,
                      outputType,
                      run.references(),
                      "the result of workflow '" + name() + "'"));
    };
  }

  NewTask.Builder task(I input, References references) {
    return template.toBuilder()
        .setPayload(
            Payloads.encode(
                codec, input, inputType, references, "the input of workflow '" + name() + "'"));
  }

  O output(ByteString result) {
    return Payloads.decode(codec, result, outputType, "the result of workflow '" + name() + "'");
  }
}
