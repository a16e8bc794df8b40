package io.caxton.server.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.caxton.server.http.call.Endpoint;
import io.caxton.server.http.call.Endpoints;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes all calls as OpenAPI, from the protocol's descriptors. */
final class OpenApi {
  private static final Gson PRETTY =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

  private static final String ERROR = "Error";

  private final Comments comments;
  private final Map<String, JsonObject> schemas = new TreeMap<>();

  private OpenApi(Comments comments) {
    this.comments = comments;
  }

  static String of(Endpoints endpoints) {
    return new OpenApi(Comments.ofTheBuild()).document(endpoints);
  }

  private String document(Endpoints endpoints) {
    JsonObject paths = new JsonObject();
    endpoints
        .all()
        .forEach((address, endpoint) -> paths.add(ApiHandler.ROOT + address, path(endpoint)));
    schemas.put(ERROR, error());
    JsonObject all = new JsonObject();
    schemas.forEach(all::add);
    return PRETTY.toJson(
            object(
                "openapi",
                text("3.1.0"),
                "info",
                object("title", text("Caxton"), "version", text("v1")),
                "paths",
                paths,
                "security",
                // The empty alternative is for a node on loopback without a token.
                array(
                    object("bearer", array()),
                    object("basic", array()),
                    object("certificate", array()),
                    object()),
                "components",
                object("schemas", all, "securitySchemes", securitySchemes())))
        + "\n";
  }

  private static JsonObject securitySchemes() {
    return object(
        "bearer",
        httpScheme("bearer", "The token in admin-token-file."),
        "basic",
        httpScheme("basic", "Any user name, with the token as the password."),
        "certificate",
        object(
            "type",
            text("mutualTLS"),
            "description",
            text("A client certificate signed by tls-ca.")));
  }

  private static JsonObject httpScheme(String scheme, String description) {
    return object("type", text("http"), "scheme", text(scheme), "description", text(description));
  }

  private JsonObject path(Endpoint endpoint) {
    MethodDescriptor method = endpoint.description();
    JsonObject post = operation(endpoint, method.getName());
    post.add(
        "requestBody",
        object("content", content("application/json", reference(method.getInputType()))));
    JsonObject path = object("post", post);
    if (endpoint.onlyReads()) {
      JsonObject get = operation(endpoint, method.getName() + "ByQuery");
      addQuery(method.getInputType(), "", get.getAsJsonArray("parameters"));
      path.add("get", get);
    }
    return path;
  }

  private void addQuery(Descriptor type, String prefix, JsonArray parameters) {
    for (FieldDescriptor field : type.getFields()) {
      if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
        parameters.add(parameter("query", prefix + field.getName(), property(field)));
      } else if (!field.isRepeated()) {
        addQuery(field.getMessageType(), prefix + field.getName() + ".", parameters);
      }
    }
  }

  private JsonObject operation(Endpoint endpoint, String id) {
    MethodDescriptor method = endpoint.description();
    JsonObject responses =
        object(
            "200",
            answer(
                endpoint.answersOnce()
                    ? "The response."
                    : "A stream of server-sent events, each containing one response.",
                endpoint.answersOnce() ? "application/json" : "text/event-stream",
                reference(method.getOutputType())),
            "default",
            answer("An error, with its reason and advice.", "application/json", reference(ERROR)));
    JsonArray parameters = new JsonArray();
    if (endpoint.answersOnce() && !endpoint.onlyReads()) {
      parameters.add(
          parameter(
              "header",
              ApiHandler.KEY,
              string("A retry with the same key gets the first response.")));
    }
    if (StreamCursor.start(endpoint).isPresent()) {
      parameters.add(
          parameter("header", StreamCursor.HEADER, string("Resumes the stream after this event.")));
      responses.add(
          "204", object("description", text("The resumed stream has ended and has nothing left.")));
    }
    JsonObject formats =
        string("How the response shows payloads, results and bodies. The default is base64.");
    formats.add("enum", array(text("base64"), text("text"), text("json")));
    parameters.add(parameter("query", PayloadFormat.PARAMETER, formats));
    return object(
        "operationId",
        text(id),
        "tags",
        array(text(method.getService().getName())),
        "description",
        text(comments.of(method.getFullName())),
        "parameters",
        parameters,
        "responses",
        responses);
  }

  private static JsonObject parameter(String in, String name, JsonObject schema) {
    return object("name", text(name), "in", text(in), "schema", schema);
  }

  private static JsonObject string(String description) {
    return object("type", text("string"), "description", text(description));
  }

  private static JsonArray array(JsonElement... items) {
    JsonArray array = new JsonArray();
    List.of(items).forEach(array::add);
    return array;
  }

  private static JsonObject answer(String description, String type, JsonObject schema) {
    return object("description", text(description), "content", content(type, schema));
  }

  private static JsonObject content(String type, JsonObject schema) {
    return object(type, object("schema", schema));
  }

  private static JsonObject reference(String schema) {
    return object("$ref", text("#/components/schemas/" + schema));
  }

  private JsonObject reference(Descriptor type) {
    String name = name(type.getFullName(), type.getFile().getPackage());
    if (!schemas.containsKey(name)) {
      JsonObject properties = new JsonObject();
      JsonObject schema =
          object(
              "type",
              text("object"),
              "description",
              text(comments.of(type.getFullName())),
              "properties",
              properties);
      // First, since a type may contain itself.
      schemas.put(name, schema);
      for (FieldDescriptor field : type.getFields()) {
        properties.add(field.getName(), property(field));
        if (field.getType() == FieldDescriptor.Type.BYTES && !field.isRepeated()) {
          String instead = "Instead of " + field.getName() + ": the same bytes as ";
          properties.add(field.getName() + JsonRequest.TEXT, string(instead + "UTF-8 text."));
          properties.add(
              field.getName() + JsonRequest.JSON,
              object("description", text(instead + "any JSON value.")));
        }
      }
    }
    return reference(name);
  }

  private JsonObject reference(EnumDescriptor type) {
    String name = name(type.getFullName(), type.getFile().getPackage());
    if (!schemas.containsKey(name)) {
      JsonArray values = new JsonArray();
      type.getValues().forEach(value -> values.add(value.getName()));
      String meanings =
          type.getValues().stream()
              .filter(value -> !comments.of(fullName(value)).isEmpty())
              .map(value -> value.getName() + ": " + comments.of(fullName(value)))
              .collect(Collectors.joining("\n"));
      schemas.put(
          name,
          object(
              "type",
              text("string"),
              "enum",
              values,
              "description",
              text((comments.of(type.getFullName()) + "\n" + meanings).strip())));
    }
    return reference(name);
  }

  private static String fullName(EnumValueDescriptor value) {
    return value.getType().getFullName() + "." + value.getName();
  }

  private static String name(String fullName, String in) {
    return fullName.substring(in.length() + 1);
  }

  private JsonObject property(FieldDescriptor field) {
    JsonObject one = single(field);
    JsonObject property = field.isRepeated() ? object("type", text("array"), "items", one) : one;
    String comment = comments.of(field.getFullName());
    if (!comment.isEmpty()) {
      property.addProperty("description", comment);
    }
    return property;
  }

  private JsonObject single(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case MESSAGE -> reference(field.getMessageType());
      case ENUM -> reference(field.getEnumType());
      case BOOLEAN -> object("type", text("boolean"));
      case STRING -> object("type", text("string"));
      case BYTE_STRING -> object("type", text("string"), "contentEncoding", text("base64"));
      case INT -> object("type", text("integer"));
      // JavaScript's numbers would lose their end.
      case LONG -> object("type", text("string"), "format", text("int64"));
      case FLOAT, DOUBLE -> object("type", text("number"));
    };
  }

  private static JsonObject error() {
    JsonObject string = object("type", text("string"));
    return object(
        "type",
        text("object"),
        "properties",
        object(
            "reason",
            string,
            "message",
            string,
            "field",
            string,
            "advice",
            string,
            "definite",
            object("type", text("boolean")),
            "retry_millis",
            object("type", text("integer")),
            "details",
            object("type", text("object"), "additionalProperties", string)));
  }

  private static JsonElement text(String text) {
    return new JsonPrimitive(text);
  }

  private static JsonObject object(Object... namesAndValues) {
    JsonObject object = new JsonObject();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      object.add((String) namesAndValues[i], (JsonElement) namesAndValues[i + 1]);
    }
    return object;
  }
}
