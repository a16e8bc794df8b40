package io.caxton.client.langchain4j;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multiset;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessage;
import dev.langchain4j.data.message.ChatMessageSerializer;
import dev.langchain4j.data.message.Content;
import dev.langchain4j.data.message.SystemMessage;
import dev.langchain4j.data.message.TextContent;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.model.chat.request.ChatRequest;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.LiveRun;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Fails a replay that may give one conversation the response of another. A changed request alone is
 * accepted, because a prompt may contain the time or be edited. Each key space has its own guard.
 */
final class SwapGuard {
  /** How long a doubtful response is held back for a thread that may be its real owner. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private static final Pattern DIGITS = Pattern.compile("\\d+");

  private record Recorded(int number, CallOrigin origin, String answer, boolean hasTools) {}

  /** A call of this pass. */
  static final class Call {
    final int number;
    final String request;
    final String wording;
    volatile boolean twin;
    private final long thread = Thread.currentThread().threadId();

    /** Thread ids increase, so a thread with a higher id was created after this call. */
    private volatile long lastThread = Long.MAX_VALUE;

    Call(int number, ChatRequest sent) {
      this.number = number;
      List<String> texts = sent.messages().stream().flatMap(SwapGuard::texts).toList();
      request = digest(texts.stream());
      wording = digest(texts.stream().map(text -> DIGITS.matcher(text).replaceAll("")));
    }

    private void end() {
      lastThread =
          Thread.ofVirtual().inheritInheritableThreadLocals(false).unstarted(() -> {}).threadId();
    }
  }

  private final Run run;
  private final String model;
  private final Map<Integer, Recorded> recorded = new HashMap<>();
  private final ListMultimap<String, Recorded> byRequest = ArrayListMultimap.create();
  private final Multiset<String> recordedWordings = HashMultiset.create();
  private final Set<String> renumbered = new HashSet<>();
  private final Set<String> started = new HashSet<>();
  private final Set<Call> open = new HashSet<>();
  private Call lastVirtualStart;
  private boolean warned;
  private boolean hasUnknownRequest;

  /** Whether a request has changed in a way that leaves the owner of its response in doubt. */
  private boolean ambiguous;

  private final CountDownLatch rejected = new CountDownLatch(1);
  private volatile boolean shared;

  /** The digests of the recorded requests whose responses this pass has given to others. */
  private final Set<String> displaced = new HashSet<>();

  /** Reads ahead, because only a later response may show that an earlier one is in doubt. */
  SwapGuard(Run run, String model) {
    this.run = run;
    this.model = model;
    int number = 1;
    while (read(number)) {
      number++;
    }
  }

  private boolean read(int number) {
    Optional<ByteString> entry =
        run instanceof LiveRun live ? live.peek(model + '/' + number) : Optional.empty();
    Optional<String> stored = entry.map(ByteString::toStringUtf8).filter(ResponseCodec::isResponse);
    Optional<CallOrigin> origin = stored.flatMap(ResponseCodec::origin);
    if (origin.isPresent()) {
      AiMessage message = ResponseCodec.decode(stored.get()).aiMessage();
      String answer = digest(Stream.of(ChatMessageSerializer.messageToJson(message)));
      Recorded own = new Recorded(number, origin.get(), answer, message.hasToolExecutionRequests());
      recorded.put(number, own);
      byRequest.put(own.origin().request(), own);
      recordedWordings.add(own.origin().wording());
      if (origin.get().sharedModel()) {
        shared = true;
      }
    } else if (entry.isPresent()) {
      hasUnknownRequest = true;
    }
    return entry.isPresent();
  }

  /** Rejects a doubtful call before it is made or replayed. */
  Call begin(int number, ChatRequest request, boolean onOtherThread) {
    Call call = new Call(number, request);
    boolean firstChange;
    synchronized (this) {
      // An asynchronous service continues its conversation on the thread of a tool.
      if (!(request.messages().getLast() instanceof ToolExecutionResultMessage)) {
        start(call);
      }
      open.add(call);
      // A crash can leave a gap in the numbers, at which reading ahead has stopped.
      if (!recorded.containsKey(number)) {
        read(number);
      }
      boolean unchanged = displaced.isEmpty();
      check(call, onOtherThread);
      firstChange = unchanged && !displaced.isEmpty();
    }
    rejectIf(
        firstChange && onOtherThread && Uninterruptibles.awaitUninterruptibly(rejected, PATIENCE));
    return call;
  }

  /**
   * A pool's threads are concurrent only if their calls overlap, because a handler may wait for
   * each job. Virtual threads are not pooled, so it is enough that they exist at the same time.
   */
  private void start(Call call) {
    boolean concurrent = !open.isEmpty();
    if (Thread.currentThread().isVirtual()
        && run instanceof LiveRun live
        && !live.isOnOwnThread()) {
      concurrent |=
          lastVirtualStart != null
              && call.thread != lastVirtualStart.thread
              && call.thread < lastVirtualStart.lastThread;
      lastVirtualStart = call;
    }
    if (concurrent) {
      shared = true;
    }
    call.twin = !started.add(call.request) && concurrent;
    if (call.twin && !warned) {
      warned = true;
      System.getLogger(RecordedModel.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "concurrent threads sent equal requests to model '"
                  + model
                  + "', so a replay fails if the responses differ. Run each call in its own step");
    }
  }

  synchronized void end(Call call) {
    call.end();
    open.remove(call);
  }

  boolean isShared() {
    return shared;
  }

  private void check(Call call, boolean onOtherThread) {
    Recorded own = recorded.get(call.number);
    List<Recorded> equal = byRequest.get(call.request);
    ambiguous |= renumbered.contains(call.wording);
    if (call.twin || equal.stream().anyMatch(each -> each.origin().twin())) {
      rejectIf(!equal.stream().allMatch(each -> own != null && areInterchangeable(own, each)));
    }
    if (own == null || !own.origin().request().equals(call.request)) {
      boolean reworded = own == null || !call.wording.equals(own.origin().wording());
      rejectIf(displaced.contains(call.request) || (reworded && displaced.contains(call.wording)));
      rejectIf(
          (shared || (onOtherThread && own != null))
              && equal.stream().anyMatch(each -> each.number() > call.number));
      if (own != null) {
        ambiguous |= reworded || hasUnknownRequest || recordedWordings.count(call.wording) > 1;
        renumbered.add(call.wording);
        displaced.add(own.origin().request());
        if (reworded) {
          displaced.add(own.origin().wording());
        }
      }
    }
    rejectIf(shared && ambiguous);
  }

  private static boolean areInterchangeable(Recorded one, Recorded other) {
    return one.answer().equals(other.answer()) && !one.hasTools();
  }

  private void rejectIf(boolean swapped) {
    if (swapped) {
      rejected.countDown();
      throw RecordedCall.reject(
          run,
          ("the requests of model '%s' are reordered, changed or equal in a replay, so its"
                  + " responses could be swapped. Run each conversation in its own step, or give"
                  + " each its own recorded model with a unique name")
              .formatted(model));
    }
  }

  private static String digest(Stream<String> texts) {
    Hasher hasher = Hashing.murmur3_128().newHasher();
    texts.forEach(text -> hasher.putInt(text.length()).putUnencodedChars(text));
    return Long.toHexString(hasher.hash().asLong());
  }

  /** For text, avoids LangChain4j's serialization, which an upgrade may change. */
  private static Stream<String> texts(ChatMessage message) {
    return switch (message) {
      case SystemMessage system -> Stream.of(system.text());
      case UserMessage user -> user.contents().stream().map(SwapGuard::text);
      case ToolExecutionResultMessage result -> result.contents().stream().map(SwapGuard::text);
      case AiMessage ai ->
          Stream.concat(
              Stream.ofNullable(ai.text()),
              ai.toolExecutionRequests().stream().map(tool -> tool.name() + tool.arguments()));
      default -> Stream.empty();
    };
  }

  private static String text(Content content) {
    return content instanceof TextContent text
        ? text.text()
        : ChatMessageSerializer.messageToJson(UserMessage.from(content));
  }
}
