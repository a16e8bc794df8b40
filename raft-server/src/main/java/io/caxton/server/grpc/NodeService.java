package io.caxton.server.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.caxton.server.apart.Apart;
import io.caxton.server.apart.Merger;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.engine.TakenDigests;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.grpc.gate.ClusterAudit;
import io.caxton.server.peer.SnapshotFiles;
import io.caxton.state.body.BodyReader;
import io.caxton.state.body.DamagedBodyException;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.AuditEntry;
import io.caxton.v1.Command;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetIdentityRequest;
import io.caxton.v1.GetIdentityResponse;
import io.caxton.v1.GetTakenDigestRequest;
import io.caxton.v1.GetTakenDigestResponse;
import io.caxton.v1.GetTermRequest;
import io.caxton.v1.GetTermResponse;
import io.caxton.v1.KeptRequest;
import io.caxton.v1.KeptResponse;
import io.caxton.v1.NodeGrpc;
import io.caxton.v1.ReadBodiesRequest;
import io.caxton.v1.ReadBodiesResponse;
import io.caxton.v1.ReadSnapshotFileRequest;
import io.caxton.v1.ReadSnapshotFileResponse;
import io.caxton.v1.RecordAuditRequest;
import io.caxton.v1.RecordAuditResponse;
import io.caxton.v1.VersionVector;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** What the nodes ask each other besides Raft. */
final class NodeService extends NodeGrpc.NodeImplBase {
  private static final int CHUNK_BYTES = 256 << 10;
  private static final int BODIES_BYTES = 1 << 20;

  private static final long DIGEST_SECONDS = 60;

  private final String nodeId;
  private final Supplier<String> clusterKey;
  private final Function<GetIdentityRequest, GetIdentityResponse> identity;
  private final Consensus consensus;
  private final SnapshotFiles files;
  private final Supplier<BodyReader> bodies;
  private final TakenDigests digests;
  private final Executor blocking;
  private final LongSupplier wallClock;
  private final LongSupplier stateBytesMax;
  private final Apart apart;
  private final Merger merger;
  private final Writes writes;
  private final IntSupplier featureLevel;

  NodeService(
      String nodeId,
      Supplier<String> clusterKey,
      Function<GetIdentityRequest, GetIdentityResponse> identity,
      Consensus consensus,
      SnapshotFiles files,
      Supplier<BodyReader> bodies,
      TakenDigests digests,
      Executor blocking,
      LongSupplier wallClock,
      LongSupplier stateBytesMax,
      Apart apart,
      Merger merger,
      Writes writes,
      IntSupplier featureLevel) {
    this.writes = writes;
    this.featureLevel = featureLevel;
    this.nodeId = nodeId;
    this.clusterKey = clusterKey;
    this.identity = identity;
    this.consensus = consensus;
    this.files = files;
    this.bodies = bodies;
    this.digests = digests;
    this.blocking = blocking;
    this.wallClock = wallClock;
    this.stateBytesMax = stateBytesMax;
    this.apart = apart;
    this.merger = merger;
  }

  /** The term is read now, in memory, where it rises before this node gives a vote. */
  @Override
  public void getTerm(GetTermRequest request, StreamObserver<GetTermResponse> call) {
    try {
      requireCluster(request.getClusterId());
      ConsensusStatus status = consensus.status();
      call.onNext(
          GetTermResponse.newBuilder()
              .setNodeId(nodeId)
              .setTerm(status.term())
              .setWallMillis(wallClock.getAsLong())
              .setVoter(status.voter())
              .setStateBytesMax(stateBytesMax.getAsLong())
              .build());
      call.onCompleted();
    } catch (RuntimeException e) {
      call.onError(GrpcErrors.of(e));
    }
  }

  @Override
  public void getIdentity(GetIdentityRequest request, StreamObserver<GetIdentityResponse> call) {
    call.onNext(identity.apply(request));
    call.onCompleted();
  }

  @Override
  public void readSnapshotFile(
      ReadSnapshotFileRequest request, StreamObserver<ReadSnapshotFileResponse> observer) {
    ServerCallStreamObserver<ReadSnapshotFileResponse> call =
        (ServerCallStreamObserver<ReadSnapshotFileResponse>) observer;
    call.setOnCancelHandler(() -> {});
    blocking.execute(() -> stream(request, call));
  }

  private void stream(
      ReadSnapshotFileRequest request, ServerCallStreamObserver<ReadSnapshotFileResponse> call) {
    try {
      requireCluster(request.getClusterId());
      if (request.getOffset() < 0) {
        throw RefusedException.invalid(
            "offset",
            Long.toUnsignedString(request.getOffset()) + " exceeds the limit of " + Long.MAX_VALUE);
      }
      try (FileChannel file = files.open(request.getFileName())) {
        long position = request.getOffset();
        while (position < file.size() && !call.isCancelled()) {
          Backpressure.awaitReady(call);
          ByteBuffer chunk =
              ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, file.size() - position));
          while (chunk.hasRemaining() && file.read(chunk, position + chunk.position()) >= 0) {}
          position += chunk.position();
          call.onNext(
              ReadSnapshotFileResponse.newBuilder()
                  .setData(UnsafeByteOperations.unsafeWrap(chunk.flip()))
                  .build());
        }
      }
      if (!call.isCancelled()) {
        call.onCompleted();
      }
    } catch (IOException e) {
      call.onError(
          GrpcErrors.of(RefusedException.notFound("snapshot file", request.getFileName())));
    } catch (RuntimeException e) {
      call.onError(GrpcErrors.of(e));
    }
  }

  /** Only what is whole here: who asks another in turn would never come to an end. */
  @Override
  public void readBodies(ReadBodiesRequest request, StreamObserver<ReadBodiesResponse> call) {
    blocking.execute(
        () -> {
          try {
            requireCluster(request.getClusterId());
            call.onNext(whole(request));
            call.onCompleted();
          } catch (RuntimeException e) {
            call.onError(GrpcErrors.of(e));
          }
        });
  }

  @Override
  public void getTakenDigest(
      GetTakenDigestRequest request, StreamObserver<GetTakenDigestResponse> call) {
    UnaryReplies.send(
        call,
        () -> {
          requireCluster(request.getClusterId());
          return digests
              .at(request.getPosition())
              .copy()
              .orTimeout(DIGEST_SECONDS, TimeUnit.SECONDS)
              .thenApply(digest -> GetTakenDigestResponse.newBuilder().setDigest(digest).build());
        });
  }

  private ReadBodiesResponse whole(ReadBodiesRequest request) {
    ReadBodiesResponse.Builder response = ReadBodiesResponse.newBuilder();
    long[] bytes = new long[1];
    try {
      bodies
          .get()
          .read(
              request.getStreamId(),
              request.getFromSeq(),
              request.getToSeq(),
              (seq, array, offset, length) -> {
                response.addBodies(ByteString.copyFrom(array, offset, length));
                bytes[0] += length;
                return bytes[0] < BODIES_BYTES;
              });
    } catch (DamagedBodyException damagedHereToo) {
      // What was read before it is whole.
    }
    return response.build();
  }

  @Override
  public void copyKept(KeptRequest request, StreamObserver<KeptResponse> call) {
    takeKept(request, call, () -> apart.copy(request.getBatch()));
  }

  @Override
  public void mergeKept(KeptRequest request, StreamObserver<KeptResponse> call) {
    takeKept(request, call, () -> merger.merge(request.getBatch()));
  }

  private void takeKept(
      KeptRequest request, StreamObserver<KeptResponse> call, Callable<VersionVector> take) {
    CompletableFuture<KeptResponse> answer = new CompletableFuture<>();
    UnaryReplies.send(call, answer);
    blocking.execute(
        () -> {
          try {
            requireCluster(request.getClusterId());
            if (!request.getNodeId().equals(nodeId)) {
              throw RefusedException.invalid(
                  "node_id", "does not match this node, which is " + nodeId);
            }
            answer.complete(KeptResponse.newBuilder().setHas(take.call()).build());
          } catch (IOException e) {
            answer.completeExceptionally(
                RefusedException.of(
                    ErrorReason.OUTCOME_UNKNOWN,
                    "this node could not store a copy of the writes buffered during the network "
                        + "partition: "
                        + e.getMessage()));
          } catch (Exception e) {
            answer.completeExceptionally(e);
          }
        });
  }

  @Override
  public void recordAudit(RecordAuditRequest request, StreamObserver<RecordAuditResponse> call) {
    UnaryReplies.send(
        call,
        () -> {
          requireCluster(request.getClusterId());
          if (featureLevel.getAsInt() < FeatureLevel.TENANTS) {
            throw RefusedException.of(
                ErrorReason.UNSUPPORTED,
                "the audit log needs feature level " + FeatureLevel.TENANTS);
          }
          AuditEntry entry = request.getEntry();
          ClusterAudit.check(entry);
          return writes
              .proposeInternal(
                  Command.newBuilder()
                      .setIdentity(entry.getIdentity())
                      .setRecordAudit(entry)
                      .build())
              .thenApply(result -> RecordAuditResponse.getDefaultInstance());
        });
  }

  private void requireCluster(String asked) {
    if (!asked.equals(clusterKey.get())) {
      throw RefusedException.invalid(
          "cluster_id",
          "\"" + asked + "\" is not this node's cluster \"" + clusterKey.get() + "\"");
    }
  }
}
