package io.caxton.server.ratis;

import io.caxton.server.ratis.disk.EntryHead;
import io.caxton.server.ratis.disk.LogFiles;
import io.caxton.server.ratis.disk.SegmentBytes;
import io.caxton.server.ratis.disk.SegmentScan;
import io.caxton.v1.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ObjLongConsumer;

/** The records of a log as its files have them; nothing is changed. */
public record StoredRecords(LogFiles log) {
  /** Of the first entry; empty if there is none. */
  public OptionalLong firstIndex() throws IOException {
    return log.segments().stream().mapToLong(LogFiles.Segment::start).findFirst();
  }

  /** Closed segments that are missing or not whole, a sentence each. The open one can be cut. */
  public List<String> damages() throws IOException {
    List<String> found = new ArrayList<>();
    long next = firstIndex().orElse(0);
    for (LogFiles.Segment segment : log.segments()) {
      if (segment.start() > next) {
        found.add("the Raft log is missing entries " + next + " to " + (segment.start() - 1));
      }
      if (segment.end().isPresent()) {
        next = segment.end().getAsLong() + 1;
        long whole = SegmentScan.of(bytes(segment), segment.start()).nextIndex();
        if (whole != next) {
          found.add(segment.file().getFileName() + " is corrupt from entry " + whole + " onward");
        }
      }
    }
    return found;
  }

  /** Each whole one behind this entry, with its index. */
  public void forEachAfter(long after, ObjLongConsumer<Record> records) throws IOException {
    for (LogFiles.Segment segment : log.segments()) {
      SegmentBytes bytes = bytes(segment);
      long end = SegmentScan.of(bytes, segment.start()).nextIndex();
      int offset = SegmentBytes.HEADER.length;
      for (long index = segment.start(); index < end; index++) {
        EntryHead head = bytes.headAt(offset);
        if (index > after && head.isRecord()) {
          records.accept(
              Record.parseFrom(
                  bytes.entry(head).getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()),
              index);
        }
        offset = SegmentBytes.next(head);
      }
    }
  }

  private static SegmentBytes bytes(LogFiles.Segment segment) throws IOException {
    return new SegmentBytes(Files.readAllBytes(segment.file()));
  }
}
