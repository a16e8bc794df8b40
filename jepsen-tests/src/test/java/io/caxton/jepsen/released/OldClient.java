package io.caxton.jepsen.released;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.caxton.v1.ReadInfo;
import io.grpc.Channel;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Asks and reads as a client that was built with an API of before: it knows nothing newer. */
final class OldClient {
  /** What an answer says of the node and the moment, and words for people. */
  private static final Set<String> NOT_COMPARED =
      Set.of(
          "caxton.v1.ReadInfo",
          "caxton.v1.ListTasksResponse.next_page_token",
          "caxton.v1.ExplainRecoveryResponse.remarks",
          "caxton.v1.RecoveryPlan.position",
          "caxton.v1.RecoveryPlan.estimated_millis");

  private static final Marshaller<byte[]> BYTES =
      new Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          try {
            return stream.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private final Map<String, MethodDescriptor> methods = new HashMap<>();

  OldClient(FileDescriptorSet api) throws DescriptorValidationException {
    Map<String, FileDescriptor> files = new HashMap<>();
    for (FileDescriptorProto file : api.getFileList()) {
      FileDescriptor[] needed =
          file.getDependencyList().stream().map(files::get).toArray(FileDescriptor[]::new);
      FileDescriptor built = FileDescriptor.buildFrom(file, needed);
      files.put(file.getName(), built);
      for (ServiceDescriptor service : built.getServices()) {
        for (MethodDescriptor method : service.getMethods()) {
          methods.put(service.getFullName() + '/' + method.getName(), method);
        }
      }
    }
  }

  List<ByteString> ask(Channel channel, ReleasedAnswers.Read read) {
    var method =
        io.grpc.MethodDescriptor.newBuilder(BYTES, BYTES)
            .setType(MethodType.SERVER_STREAMING)
            .setFullMethodName(read.method())
            .build();
    return Api.ask(channel, method, read.request().toByteArray()).stream()
        .map(ByteString::copyFrom)
        .toList();
  }

  String question(ReleasedAnswers.Read read) throws InvalidProtocolBufferException {
    return read.method()
        + " "
        + DynamicMessage.parseFrom(methods.get(read.method()).getInputType(), read.request());
  }

  /** The newest position of all that the answers were read at. */
  long newestPosition(List<ReleasedAnswers.Read> reads) throws InvalidProtocolBufferException {
    long newest = 0;
    for (ReleasedAnswers.Read read : reads) {
      for (ByteString answer : read.answers()) {
        Message message = parse(read.method(), answer);
        FieldDescriptor info = message.getDescriptorForType().findFieldByName("info");
        if (info != null) {
          ByteString bytes = ((Message) message.getField(info)).toByteString();
          newest = Math.max(newest, ReadInfo.parseFrom(bytes).getPosition());
        }
      }
    }
    return newest;
  }

  /** The answers as text, without what may differ. */
  String text(String method, List<ByteString> answers) throws InvalidProtocolBufferException {
    List<String> texts = new ArrayList<>();
    for (ByteString answer : answers) {
      texts.add(compared(parse(method, answer)).toString());
    }
    return String.join("\n", texts);
  }

  private Message parse(String method, ByteString answer) throws InvalidProtocolBufferException {
    Descriptor type = methods.get(method).getOutputType();
    return DiscardUnknownFieldsParser.wrap(
            DynamicMessage.getDefaultInstance(type).getParserForType())
        .parseFrom(answer);
  }

  private static Message compared(Message message) {
    Message.Builder left = message.toBuilder();
    message
        .getAllFields()
        .forEach(
            (field, value) -> {
              boolean holdsMessage = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
              if (NOT_COMPARED.contains(field.getFullName())
                  || (holdsMessage
                      && NOT_COMPARED.contains(field.getMessageType().getFullName()))) {
                left.clearField(field);
              } else if (holdsMessage && !field.isRepeated()) {
                left.setField(field, compared((Message) value));
              }
            });
    return left.build();
  }
}
