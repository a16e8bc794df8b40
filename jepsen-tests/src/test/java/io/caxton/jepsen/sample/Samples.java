package io.caxton.jepsen.sample;

import io.caxton.jepsen.client.RawAnswer;
import io.caxton.jepsen.client.RawCall;
import io.caxton.jepsen.client.RawNode;
import io.caxton.v1.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** A sample of each kind of call, in an order in which one finds what the ones before have made. */
public final class Samples {
  /** In which the tasks wait. */
  public static final String QUEUE = TaskSamples.QUEUE;

  /** What was sent and what came back. */
  public record Sent(RawCall<?, ?> call, RawAnswer answer) {}

  private final Story story;
  private final List<Sample<?>> all;

  /**
   * @param calls gives a sequence that was not used yet
   * @param fleet in which nothing was done before
   */
  public Samples(Supplier<Call> calls, String fleet) {
    story = new Story(calls, fleet);
    List<Sample<?>> samples = new ArrayList<>();
    samples.addAll(AgentSamples.begin(story));
    samples.addAll(AccessSamples.of(story));
    samples.addAll(RouteSamples.of(story));
    samples.addAll(QuotaSamples.of(story));
    samples.addAll(QueueSamples.begin(story));
    samples.addAll(TaskSamples.of(story));
    samples.addAll(SagaSamples.of(story));
    samples.addAll(RunSamples.of(story));
    samples.addAll(ValueSamples.of(story));
    samples.addAll(DocumentSamples.of(story));
    samples.addAll(ScheduleSamples.of(story));
    samples.addAll(ConversationSamples.begin(story));
    samples.addAll(MemorySamples.of(story));
    samples.addAll(ConversationSamples.end(story));
    samples.addAll(RecoverySamples.of(story));
    samples.addAll(QueueSamples.end(story));
    samples.addAll(AgentSamples.end(story));
    all = List.copyOf(samples);
  }

  public List<Sample<?>> all() {
    return all;
  }

  public Sample<?> named(String call) {
    return all.stream().filter(sample -> sample.name().equals(call)).findFirst().orElseThrow();
  }

  /** Of every sample, in its order. */
  public List<BadCall> bad(Function<Sample<?>, List<BadCall>> kind) {
    return all.stream().flatMap(sample -> kind.apply(sample).stream()).toList();
  }

  public Sent send(String call, RawNode leader) {
    return send(named(call), leader);
  }

  private Sent send(Sample<?> sample, RawNode leader) {
    RawCall<?, ?> call = sample.good();
    Sent sent = new Sent(call, call.send(leader));
    story.learn(sent.answer());
    return sent;
  }

  /** Each twice, under two sequences: the second one meets what the first has done. */
  public List<Sent> sendAll(RawNode leader) {
    List<Sent> sent = new ArrayList<>();
    for (Sample<?> sample : all) {
      sent.add(send(sample, leader));
      sent.add(send(sample, leader));
    }
    return sent;
  }
}
