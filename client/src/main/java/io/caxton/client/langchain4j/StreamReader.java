package io.caxton.client.langchain4j;

import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.PartialResponse;
import dev.langchain4j.model.chat.response.PartialResponseContext;
import dev.langchain4j.model.chat.response.PartialThinking;
import dev.langchain4j.model.chat.response.PartialToolCall;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Moves one streamed response to the effect's thread, where a retry can take its text back. */
final class StreamReader implements StreamingChatResponseHandler {
  /** An empty element marks the end. */
  private final BlockingQueue<Optional<String>> texts = new LinkedBlockingQueue<>();

  private final CompletableFuture<ChatResponse> response = new CompletableFuture<>();
  private volatile boolean begun;

  ChatResponse read(Consumer<String> onText) {
    try {
      for (Optional<String> text = texts.take(); text.isPresent(); text = texts.take()) {
        onText.accept(text.get());
      }
      return RecordedCall.await(response);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CompletionException(e);
    } finally {
      response.cancel(false);
    }
  }

  @Override
  public void onPartialResponse(String text) {
    begun = true;
    texts.add(Optional.of(text));
  }

  @Override
  public void onPartialResponse(PartialResponse part, PartialResponseContext context) {
    if (response.isCancelled()) {
      context.streamingHandle().cancel();
    } else {
      onPartialResponse(part.text());
    }
  }

  @Override
  public void onPartialThinking(PartialThinking part) {
    begun = true;
  }

  @Override
  public void onPartialToolCall(PartialToolCall part) {
    begun = true;
  }

  @Override
  public void onCompleteResponse(ChatResponse complete) {
    response.complete(complete);
    texts.add(Optional.empty());
  }

  @Override
  public void onError(Throwable error) {
    if (begun) {
      // With this second error, the try is charged even if the first is a 429 or 503.
      error.addSuppressed(new IllegalStateException("the model had begun to respond"));
    }
    response.completeExceptionally(error);
    texts.add(Optional.empty());
  }
}
