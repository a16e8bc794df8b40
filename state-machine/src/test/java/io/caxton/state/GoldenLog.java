package io.caxton.state;

import io.caxton.state.limit.ConversationLimits;
import io.caxton.state.limit.Limits;
import io.caxton.v1.Record;
import io.caxton.v1.Reply;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Records as a log carries them, each with what a released build made of it. Such files are kept
 * for ever, so their format stays: gzip of, for each record, the record, its replies in the order
 * of its commands, both delimited, and the state's digest after it, 8 bytes.
 */
final class GoldenLog {
  private static final String SUFFIX = ".log.gz";

  private GoldenLog() {}

  record Entry(Record record, List<Reply> replies, long digest) {}

  /** Under which limits a log was applied; the file's name tells it. */
  enum Under {
    /** Those of servers. */
    BUILT_IN(Limits.BUILT_IN),
    /** So small that each of them is reached. Never change them: old logs were applied so. */
    SMALL(
        new Limits(
            3, 4, 3, 5, 6, 40, 128, 1L << 20, 3, new ConversationLimits(40, 4, 6, 5, 3, 8), 2, 8));

    private final Limits limits;

    Under(Limits limits) {
      this.limits = limits;
    }

    Limits limits() {
      return limits;
    }

    Path file(Path folder) {
      return folder.resolve("limits-" + name().toLowerCase(Locale.ROOT).replace('_', '-') + SUFFIX);
    }

    static Under of(Path file) {
      for (Under under : values()) {
        if (under.file(file.getParent()).equals(file)) {
          return under;
        }
      }
      throw new IllegalArgumentException(file + " names no limits");
    }
  }

  /** Applies the record; gives the replies to its commands. */
  static Entry apply(StateMachine machine, Record record) {
    return new Entry(record, replies(machine, record), machine.freeze().digest());
  }

  static List<Reply> replies(StateMachine machine, Record record) {
    List<Reply> replies = new ArrayList<>();
    machine.apply(record, (index, result) -> replies.add(result.reply()));
    return replies;
  }

  static List<Entry> read(Path file) throws IOException {
    List<Entry> entries = new ArrayList<>();
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(new GZIPInputStream(Files.newInputStream(file))))) {
      for (Record record = Record.parseDelimitedFrom(in);
          record != null;
          record = Record.parseDelimitedFrom(in)) {
        List<Reply> replies = new ArrayList<>();
        for (int i = 0; i < record.getCommandsCount(); i++) {
          Reply reply = Reply.parseDelimitedFrom(in);
          if (reply == null) {
            throw new EOFException(file + " ends within a record");
          }
          replies.add(reply);
        }
        entries.add(new Entry(record, replies, in.readLong()));
      }
    }
    return entries;
  }

  static final class Writer implements Closeable {
    private final DataOutputStream out;

    Writer(Path file) throws IOException {
      out =
          new DataOutputStream(
              new BufferedOutputStream(new GZIPOutputStream(Files.newOutputStream(file))));
    }

    void add(Entry entry) throws IOException {
      entry.record().writeDelimitedTo(out);
      for (Reply reply : entry.replies()) {
        reply.writeDelimitedTo(out);
      }
      out.writeLong(entry.digest());
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }
}
