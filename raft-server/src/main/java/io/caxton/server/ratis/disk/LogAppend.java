package io.caxton.server.ratis.disk;

import io.caxton.server.consensus.LogPosition;
import io.caxton.v1.Record;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Adds a record to the whole log of a node that does not run. A crash leaves a torn write. */
public final class LogAppend {
  private LogAppend() {}

  /**
   * Durable when it returns.
   *
   * @param logEnd the last entry that the files have
   * @param snapshot the newest one that is whole; a log that ends before it is of no use, and goes
   */
  public static void append(LogFiles log, LogPosition logEnd, LogPosition snapshot, Record record)
      throws IOException {
    LogPosition last = logEnd;
    if (snapshot.index() > logEnd.index()) {
      for (LogFiles.Segment covered : log.segments()) {
        Files.delete(covered.file());
      }
      last = snapshot;
    }
    Path file = log.current().resolve("log_inprogress_" + (last.index() + 1));
    int offset = 0;
    List<LogFiles.Segment> segments = log.segments();
    if (!segments.isEmpty() && segments.getLast().isOpen()) {
      file = segments.getLast().file();
      SegmentBytes bytes = new SegmentBytes(Files.readAllBytes(file));
      offset = SegmentScan.of(bytes, segments.getLast().start()).goodBytes();
    }
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(offset);
      if (offset == 0) {
        out.write(SegmentBytes.HEADER);
      }
      out.write(framed(after(last, record)));
      out.getFD().sync();
    }
    DirectorySync.fsync(log.current());
  }

  private static LogEntryProto after(LogPosition last, Record record) {
    return LogEntryProto.newBuilder()
        .setTerm(last.term())
        .setIndex(last.index() + 1)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setClientId(ClientId.randomId().toByteString())
                .setLogData(ByteString.copyFrom(record.toByteArray())))
        .build();
  }

  /** See {@link SegmentBytes}. */
  private static byte[] framed(LogEntryProto entry) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    entry.writeDelimitedTo(out);
    CRC32C checksum = new CRC32C();
    checksum.update(out.toByteArray());
    out.write(ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array());
    return out.toByteArray();
  }
}
