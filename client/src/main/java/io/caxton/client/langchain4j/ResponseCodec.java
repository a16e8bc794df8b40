package io.caxton.client.langchain4j;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessageDeserializer;
import dev.langchain4j.data.message.ChatMessageSerializer;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.ChatResponseMetadata;
import dev.langchain4j.model.output.TokenUsage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Stores a model's response as two JSON values: the message, then the metadata. Older clients write
 * and read only the first, so agents of both versions can continue each other's runs.
 */
final class ResponseCodec {
  /** Stops an older client, which would repeat the response's tool calls under other keys. */
  private static final String MARKER = "caxton-response-1:";

  private static final String ORIGIN = "caxtonOrigin";
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .annotationIntrospector(new Builders())
          .visibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  /** Each provider has its own metadata classes, which are created through a static builder(). */
  private static final class Builders extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    @Override
    public Class<?> findPOJOBuilder(AnnotatedClass type) {
      try {
        return type.getRawType().getDeclaredMethod("builder").getReturnType();
      } catch (NoSuchMethodException none) {
        return null;
      }
    }

    @Override
    public JsonPOJOBuilder.Value findPOJOBuilderConfig(AnnotatedClass type) {
      return new JsonPOJOBuilder.Value("build", "");
    }

    /** Raw HTTP responses repeat the message and may hold cookies. Usage is stored separately. */
    @Override
    public boolean hasIgnoreMarker(AnnotatedMember member) {
      return member.getName().startsWith("raw") || member.getName().equals("tokenUsage");
    }
  }

  private ResponseCodec() {}

  static String encode(ChatResponse response, CallOrigin origin) {
    ObjectNode metadata =
        fields(
            response.metadata(),
            ChatResponseMetadata.builder()
                .id(response.id())
                .modelName(response.modelName())
                .finishReason(response.finishReason())
                .build());
    TokenUsage usage = response.tokenUsage();
    if (usage != null) {
      metadata.set(
          "tokenUsage",
          fields(
              usage,
              new TokenUsage(
                  usage.inputTokenCount(), usage.outputTokenCount(), usage.totalTokenCount())));
    }
    metadata.set(ORIGIN, MAPPER.valueToTree(origin));
    String json = ChatMessageSerializer.messageToJson(response.aiMessage()) + '\n' + metadata;
    return origin.sharedTools() ? MARKER + json : json;
  }

  static Optional<CallOrigin> origin(String stored) {
    return Optional.ofNullable(values(stored).getLast().get(ORIGIN))
        .map(fields -> MAPPER.convertValue(fields, CallOrigin.class));
  }

  static ChatResponse decode(String stored) {
    List<JsonNode> values = values(stored);
    ChatResponse.Builder response =
        ChatResponse.builder()
            .aiMessage(
                (AiMessage) ChatMessageDeserializer.messageFromJson(values.getFirst().toString()));
    if (values.size() > 1) {
      JsonNode metadata = values.get(1);
      TokenUsage usage =
          metadata.has("tokenUsage") ? restore(metadata.get("tokenUsage"), TokenUsage.class) : null;
      response.metadata(
          restore(metadata, ChatResponseMetadata.class).toBuilder().tokenUsage(usage).build());
    }
    return response.build();
  }

  static boolean isResponse(String stored) {
    try {
      return stored.startsWith(MARKER)
          || MAPPER.readTree(stored).path("type").asText().equals("AI");
    } catch (IOException notJson) {
      return false;
    }
  }

  private static List<JsonNode> values(String stored) {
    String json = stored.startsWith(MARKER) ? stored.substring(MARKER.length()) : stored;
    try (MappingIterator<JsonNode> values = MAPPER.readerFor(JsonNode.class).readValues(json)) {
      return values.readAll();
    } catch (IOException e) {
      throw new IllegalArgumentException("the recorded result is not a model response", e);
    }
  }

  private static ObjectNode fields(Object value, Object commonFields) {
    try {
      return MAPPER.<ObjectNode>valueToTree(value).put("class", value.getClass().getName());
    } catch (IllegalArgumentException notJson) {
      return MAPPER.valueToTree(commonFields);
    }
  }

  private static <T> T restore(JsonNode fields, Class<T> common) {
    try {
      return MAPPER.convertValue(
          fields,
          Class.forName(fields.path("class").asText(), false, common.getClassLoader())
              .asSubclass(common));
    } catch (ClassNotFoundException | RuntimeException providerChanged) {
      return MAPPER.convertValue(fields, common);
    }
  }
}
