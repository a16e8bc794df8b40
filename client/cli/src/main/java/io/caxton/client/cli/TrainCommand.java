package io.caxton.client.cli;

import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.CountTasksRequest;
import io.caxton.v1.CountTasksResponse;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.ListTasksResponse;
import io.caxton.v1.NodeRole;
import io.caxton.v1.Task;
import io.caxton.v1.TasksGrpc;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Runs ordinary commands against a stub server, so that bin/caxton can cache their classes. */
@Command(name = "train", hidden = true, description = "Loads the classes of ordinary commands.")
final class TrainCommand implements Callable<Integer> {
  @Override
  public Integer call() throws IOException {
    Server stub =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .directExecutor()
            .addService(new StubCluster())
            .addService(new StubTasks())
            .build()
            .start();
    try {
      int exitCode = run("help task");
      for (String line : List.of("task count", "task list", "task list --json")) {
        exitCode = Math.max(exitCode, run(line + " --addresses 127.0.0.1:" + stub.getPort()));
      }
      return exitCode;
    } finally {
      stub.shutdownNow();
    }
  }

  private static int run(String line) {
    String[] args = line.split(" ");
    return Main.commandLineFor(args).setOut(new PrintWriter(Writer.nullWriter())).execute(args);
  }

  private static <T> void reply(StreamObserver<T> observer, T response) {
    observer.onNext(response);
    observer.onCompleted();
  }

  private static final class StubCluster extends ClusterGrpc.ClusterImplBase {
    @Override
    public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> observer) {
      reply(
          observer,
          GetNodeResponse.newBuilder()
              .setRole(NodeRole.NODE_ROLE_LEADER)
              .setReady(true)
              .setTerm(1)
              .build());
    }
  }

  private static final class StubTasks extends TasksGrpc.TasksImplBase {
    @Override
    public void countTasks(CountTasksRequest request, StreamObserver<CountTasksResponse> observer) {
      reply(observer, CountTasksResponse.getDefaultInstance());
    }

    @Override
    public void listTasks(ListTasksRequest request, StreamObserver<ListTasksResponse> observer) {
      reply(observer, ListTasksResponse.newBuilder().addTasks(Task.getDefaultInstance()).build());
    }
  }
}
