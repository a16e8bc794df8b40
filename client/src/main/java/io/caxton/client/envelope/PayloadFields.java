package io.caxton.client.envelope;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.client.codec.UnreadablePayload;
import io.caxton.text.Envelope;
import io.caxton.text.ReferenceText;
import io.caxton.v1.Origin;
import io.caxton.v1.Part;
import io.caxton.v1.ReadPartsResponse;
import io.caxton.v1.RunItem;
import io.caxton.v1.WorkerDeclaration;
import io.caxton.v1.WorkerVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;

/** Encrypts the content of every request, and decrypts that of every response. */
public record PayloadFields(Envelopes envelopes) {
  /** Encrypted even if empty, so that a worker without the key never starts the work. */
  static final Set<String> INPUTS =
      Set.of("NewTask.payload", "Compensation.payload", "Completion.result", "NewMessage.body");

  static final Set<String> BYTES =
      Set.of(
          "Task.payload",
          "Task.result",
          "Grant.payload",
          "ParkedResult.result",
          "TaskOutcome.result",
          "RecordStep.result",
          "EndEffect.result",
          "RecordedEffect.result",
          "SettleEffectRequest.result",
          "Signal.payload",
          "ForkRunRequest.payload",
          "DocumentWrite.value",
          "Document.value",
          "Message.body",
          "NewEvent.body",
          "Event.body");
  static final Set<String> FAILURES =
      Set.of(
          "Failure.message",
          "RecordStep.failure",
          "EndEffect.failure",
          "NackMessagesRequest.failure");
  static final Set<String> TEXTS =
      Set.of(
          "Failure.traceback",
          "FailedAttempt.message",
          "FailedAttempt.traceback",
          "RecordedEffect.failure",
          "TaskOutcome.failure",
          "InboxMessage.failure",
          "Extension.progress",
          "Task.progress",
          "Grant.progress",
          "NewQuestion.text",
          "NewQuestion.permits",
          "Question.answer",
          "Question.note",
          "AnswerQuestionRequest.note");

  /** The cluster quotes other texts in these. */
  private static final Set<String> QUOTES = Set.of("TaskRemark.text", "Saga.cause");

  /** The cluster compares the content of these messages if their id is used again. */
  private static final Map<String, String> IDS =
      Map.of(
          "NewTask",
          "id",
          "Signal",
          "id",
          "Schedule",
          "id",
          "ForkRunRequest",
          "new_task_id",
          "SubmitSagaRequest",
          "saga_id",
          "SubmitGroupRequest",
          "group_id",
          "AskQuestionRequest",
          "question_id",
          "AnswerQuestionRequest",
          "question_id");

  @SuppressWarnings("unchecked") // A builder builds its own type.
  public <M> M seal(M request) {
    return envelopes.codec().isEmpty()
        ? request
        : (M) sealMessage((Message) request, Optional.empty());
  }

  /**
   * A value that cannot be decrypted keeps its envelope, because a response can serve many runs.
   * Only output throws {@link UnreadablePayload}.
   */
  @SuppressWarnings("unchecked") // A builder builds its own type.
  public <M> M open(M response) {
    return envelopes.codec().isEmpty() && !(response instanceof ReadPartsResponse)
        ? response
        : (M) openField("", response);
  }

  private Message sealMessage(Message message, Optional<String> outer) {
    Optional<String> context = id(message).filter(id -> !id.isEmpty()).or(() -> outer);
    Message.Builder copy = message.toBuilder();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRepeated()
          || message.hasField(field)
          || (field.getType() == FieldDescriptor.Type.BYTES && INPUTS.contains(name(field)))) {
        copy.setField(field, sealField(name(field), message.getField(field), context));
      }
    }
    return copy.build();
  }

  private Object sealField(String name, Object value, Optional<String> context) {
    return switch (value) {
      // Pruning must see references. Their objects are encrypted instead.
      case ByteString bytes when isContent(name) && ReferenceText.in(bytes).isEmpty() ->
          envelopes.seal(bytes, context);
      case String text when FAILURES.contains(name) -> envelopes.sealFailure(text);
      case String text when TEXTS.contains(name) -> envelopes.sealText(text, context);
      case Part part when !part.getBody().isEmpty() ->
          part.toBuilder()
              .clearBody()
              .setDecryptedBytes(part.getBody().size())
              .setEncryptedBody(envelopes.seal(part.getBody(), Optional.empty()))
              .build();
      case Origin origin when origin.getArgumentsDigest() != 0 ->
          origin.toBuilder()
              .clearArgumentsDigest()
              .setEncryptedDigest(
                  envelopes.seal(
                      ByteString.copyFrom(Ints.toByteArray(origin.getArgumentsDigest())),
                      Optional.empty()))
              .build();
      // Their tasks only declare options.
      case WorkerDeclaration declaration -> declaration;
      case WorkerVersion version -> version;
      case Message inner -> sealMessage(inner, context);
      case List<?> all -> all.stream().map(one -> sealField(name, one, context)).toList();
      default -> value;
    };
  }

  private Object openField(String name, Object value) {
    return switch (value) {
      case ByteString bytes when isContent(name) -> tryOpen(bytes);
      case String text when TEXTS.contains(name) -> tryOpen(text);
      case String text when QUOTES.contains(name) ->
          Envelope.TEXT
              .matcher(text)
              .replaceAll(found -> Matcher.quoteReplacement(tryOpen(found.group())));
      case Part part ->
          part.getEncryptedBody().isEmpty()
              ? part
              : part.toBuilder()
                  .clearEncryptedBody()
                  .clearDecryptedBytes()
                  .setBody(envelopes.open(part.getEncryptedBody()))
                  .build();
      case Origin origin -> {
        ByteString digest = tryOpen(origin.getEncryptedDigest());
        yield digest.size() == Integer.BYTES
            ? origin.toBuilder()
                .clearEncryptedDigest()
                .setArgumentsDigest(Ints.fromByteArray(digest.toByteArray()))
                .build()
            : origin;
      }
      case Message message -> {
        Message.Builder copy = message.toBuilder();
        message
            .getAllFields()
            .forEach((field, inner) -> copy.setField(field, openField(name(field), inner)));
        yield copy.build();
      }
      case List<?> all -> all.stream().map(one -> openField(name, one)).toList();
      default -> value;
    };
  }

  private String tryOpen(String text) {
    return tryOpen(ByteString.copyFromUtf8(text)).toStringUtf8();
  }

  private ByteString tryOpen(ByteString value) {
    try {
      return envelopes.open(value);
    } catch (UnreadablePayload reportedOnUse) {
      return value;
    }
  }

  private static Optional<String> id(Message message) {
    if (message instanceof RunItem item && (item.hasAsk() || item.hasQuestion())) {
      return Optional.of(item.getKey());
    }
    var type = message.getDescriptorForType();
    return Optional.ofNullable(IDS.get(type.getName()))
        .map(field -> (String) message.getField(type.findFieldByName(field)));
  }

  private static boolean isContent(String name) {
    return INPUTS.contains(name) || BYTES.contains(name);
  }

  private static String name(FieldDescriptor field) {
    return field.getContainingType().getName() + "." + field.getName();
  }
}
