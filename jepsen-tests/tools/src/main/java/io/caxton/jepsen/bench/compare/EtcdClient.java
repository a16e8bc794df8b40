package io.caxton.jepsen.bench.compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Three calls of etcd's API, over the same gRPC library as Caxton's client. Messages are made by
 * their fields' numbers in etcd's rpc.proto.
 */
final class EtcdClient implements AutoCloseable {
  private static final MethodDescriptor<Empty, Empty> PUT = method("KV/Put");
  private static final MethodDescriptor<Empty, Empty> RANGE = method("KV/Range");
  private static final MethodDescriptor<Empty, Empty> STATUS = method("Maintenance/Status");
  private static final int KEY = 1;
  private static final int PUT_VALUE = 2;
  private static final int RANGE_END = 2;
  private static final int RANGE_COUNT_ONLY = 9;
  private static final int RANGE_COUNT = 4;
  private static final int HEADER = 1;
  private static final int HEADER_MEMBER = 2;
  private static final int STATUS_LEADER = 4;
  private static final Duration CALL = Duration.ofSeconds(60);
  private static final Duration LOOK = Duration.ofSeconds(1);
  private static final Executor AFTER_FAILURE =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

  private final List<ManagedChannel> members;
  private final Duration eachTry;
  private final AtomicInteger chosen = new AtomicInteger();

  /**
   * @param eachTry after so long without an answer the next member is asked
   */
  EtcdClient(List<Integer> ports, Duration eachTry) {
    members = ports.stream().map(EtcdClient::channel).toList();
    this.eachTry = eachTry;
  }

  private static ManagedChannel channel(int port) {
    return Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
        .directExecutor()
        .disableRetry()
        .build();
  }

  private static MethodDescriptor<Empty, Empty> method(String name) {
    MethodDescriptor.Marshaller<Empty> fields = ProtoUtils.marshaller(Empty.getDefaultInstance());
    return MethodDescriptor.newBuilder(fields, fields)
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName("etcdserverpb." + name)
        .build();
  }

  CompletableFuture<UnknownFieldSet> put(String key, ByteString value) {
    return call(PUT, about(key).addField(PUT_VALUE, bytes(value)).build(), eachTry);
  }

  /** Linearizable. */
  CompletableFuture<UnknownFieldSet> get(String key) {
    return call(RANGE, about(key).build(), eachTry);
  }

  /** Of the keys from the one up to the other, which is left out. */
  long count(String from, String to) {
    UnknownFieldSet range =
        about(from)
            .addField(RANGE_END, bytes(ByteString.copyFromUtf8(to)))
            .addField(RANGE_COUNT_ONLY, Field.newBuilder().addVarint(1).build())
            .build();
    return number(call(RANGE, range, CALL).join(), RANGE_COUNT);
  }

  /** The leader, if every member answers and knows one. Calls go to it from now on. */
  OptionalInt findLeader() {
    OptionalInt leader = OptionalInt.empty();
    for (int member = 0; member < members.size(); member++) {
      members.get(member).resetConnectBackoff();
      try {
        UnknownFieldSet status =
            ask(member, STATUS, UnknownFieldSet.getDefaultInstance(), LOOK).get();
        long leads = number(status, STATUS_LEADER);
        ByteString header = status.getField(HEADER).getLengthDelimitedList().getFirst();
        if (leads == 0) {
          return OptionalInt.empty();
        } else if (leads == number(UnknownFieldSet.parseFrom(header), HEADER_MEMBER)) {
          leader = OptionalInt.of(member);
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return OptionalInt.empty();
      } catch (ExecutionException | IOException notYet) {
        return OptionalInt.empty();
      }
    }
    leader.ifPresent(chosen::set);
    return leader;
  }

  private CompletableFuture<UnknownFieldSet> call(
      MethodDescriptor<Empty, Empty> method, UnknownFieldSet request, Duration oneTry) {
    return call(method, request, oneTry, System.nanoTime() + CALL.toNanos());
  }

  private CompletableFuture<UnknownFieldSet> call(
      MethodDescriptor<Empty, Empty> method, UnknownFieldSet request, Duration oneTry, long until) {
    int member = chosen.get();
    return ask(member, method, request, oneTry)
        .exceptionallyComposeAsync(
            failure -> {
              chosen.compareAndSet(member, (member + 1) % members.size());
              return System.nanoTime() - until > 0 || members.get(member).isShutdown()
                  ? CompletableFuture.failedFuture(failure)
                  : call(method, request, oneTry, until);
            },
            AFTER_FAILURE);
  }

  private CompletableFuture<UnknownFieldSet> ask(
      int member, MethodDescriptor<Empty, Empty> method, UnknownFieldSet request, Duration atMost) {
    CompletableFuture<UnknownFieldSet> answer = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        members.get(member).newCall(method, CallOptions.DEFAULT.withDeadlineAfter(atMost)),
        Empty.newBuilder().setUnknownFields(request).build(),
        new StreamObserver<>() {
          @Override
          public void onNext(Empty fields) {
            answer.complete(fields.getUnknownFields());
          }

          @Override
          public void onError(Throwable failure) {
            answer.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {
            // The one answer has come.
          }
        });
    return answer;
  }

  private static UnknownFieldSet.Builder about(String key) {
    return UnknownFieldSet.newBuilder().addField(KEY, bytes(ByteString.copyFromUtf8(key)));
  }

  private static Field bytes(ByteString value) {
    return Field.newBuilder().addLengthDelimited(value).build();
  }

  private static long number(UnknownFieldSet message, int field) {
    return message.getField(field).getVarintList().stream().findFirst().orElse(0L);
  }

  @Override
  public void close() {
    members.forEach(ManagedChannel::shutdownNow);
  }
}
