package io.caxton.jepsen.sample;

import com.google.protobuf.ByteString;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.DocumentsGrpc;
import io.caxton.v1.PurgeDocumentsRequest;
import io.caxton.v1.WriteDocumentsRequest;
import java.util.List;

/** Writes and purges of documents. */
final class DocumentSamples {
  private static final String TOO_LONG = "é".repeat(513);

  private DocumentSamples() {}

  static List<Sample<?>> of(Story story) {
    return List.of(
        new Sample<>(
                story,
                DocumentsGrpc.getWriteDocumentsMethod(),
                () ->
                    WriteDocumentsRequest.newBuilder()
                        .addWrites(
                            DocumentWrite.newBuilder().setKey("good").setValue(ByteString.EMPTY)))
            .list("writes")
            .malformed("writes[0].key", "", TOO_LONG)
            .malformed("writes[1].key", request -> request.addWrites(request.getWrites(0)))
            .malformed("writes[0].value", Fields.TOO_MUCH)
            .malformed("writes[0].value", request -> request.getWritesBuilder(0).setDelete(false))
            .malformed("writes[0].ttl_millis", -1L, Long.MAX_VALUE)
            .malformed(
                "writes[0].ttl_millis",
                request -> request.getWritesBuilder(0).setDelete(true).setTtlMillis(1))
            .malformed("writes[0].expected_revision", -1L)
            .malformed(
                "writes[0].expected_revision",
                request -> request.getWritesBuilder(0).setCheckOnly(true))
            .malformed("task_fence.task_id", "", Fields.BAD)
            .malformed(
                "task_fence.fence", request -> request.getTaskFenceBuilder().setTaskId("good")),
        new Sample<>(
                story,
                DocumentsGrpc.getPurgeDocumentsMethod(),
                () -> PurgeDocumentsRequest.newBuilder().setPrefix("go"))
            .malformed("prefix", "", TOO_LONG)
            .malformed("prefix", request -> request.setAll(true)));
  }
}
