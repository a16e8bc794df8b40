package io.caxton.client.langchain4j;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessage;
import dev.langchain4j.data.message.ChatMessageSerializer;
import dev.langchain4j.data.message.Content;
import dev.langchain4j.data.message.SystemMessage;
import dev.langchain4j.data.message.TextContent;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.model.chat.request.ChatRequest;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.LiveRun;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * Fails a replay that may give one conversation the response of another. A changed request alone is
 * accepted, because a prompt may contain the time or be edited. Each key space has its own guard.
 */
final class SwapGuard {
  /** How long a doubtful response is held back for a thread that may be its real owner. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final Run run;
  private final String model;
  private final Set<Long> threads = new HashSet<>();
  private final CountDownLatch rejected = new CountDownLatch(1);

  /** The recorded requests whose responses this pass has given to other requests. */
  private final Set<String> displaced = new HashSet<>();

  SwapGuard(Run run, String model) {
    this.run = run;
    this.model = model;
  }

  /** Returns the request's digest. */
  synchronized String begin(ChatRequest request) {
    // An asynchronous service continues its conversation on the thread of a tool.
    if (!(request.messages().getLast() instanceof ToolExecutionResultMessage)) {
      threads.add(Thread.currentThread().threadId());
    }
    rejectIf(isShared() && !displaced.isEmpty());
    Hasher hasher = Hashing.murmur3_128().newHasher();
    request.messages().stream()
        .flatMap(SwapGuard::texts)
        .forEach(text -> hasher.putInt(text.length()).putUnencodedChars(text));
    return Long.toHexString(hasher.hash().asLong());
  }

  synchronized boolean isShared() {
    return threads.size() > 1;
  }

  void check(String request, CallOrigin recorded, boolean expectsThreads) {
    if (request.equals(recorded.request())) {
      return;
    }
    boolean first;
    synchronized (this) {
      rejectIf(isShared() || recorded.sharedModel() || displaced.contains(request));
      first = displaced.isEmpty();
      displaced.add(recorded.request());
    }
    rejectIf(first && expectsThreads && Uninterruptibles.awaitUninterruptibly(rejected, PATIENCE));
  }

  private void rejectIf(boolean swapped) {
    if (swapped) {
      rejected.countDown();
      FinalFailure failure =
          new FinalFailure(
              ("a replay sent the requests of model '%s' in another order or with other text, so"
                      + " its responses could be swapped. Run each conversation in its own step,"
                      + " or give each its own recorded model with a unique name")
                  .formatted(model));
      throw run instanceof LiveRun live ? live.fail(failure) : failure;
    }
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
