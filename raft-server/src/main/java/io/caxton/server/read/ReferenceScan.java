package io.caxton.server.read;

import com.google.protobuf.MessageLite;
import io.caxton.state.body.BodyReader;
import io.caxton.state.body.DamagedBodyException;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.view.State;
import io.caxton.text.ReferenceText;
import io.caxton.v1.AgentCheckpoints;
import io.caxton.v1.Conversation;
import io.caxton.v1.Journal;
import io.caxton.v1.Reference;
import io.caxton.v1.StoredRun;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds every reference that a state holds, also within users' own bytes. */
public final class ReferenceScan {
  /** Of a body, so much is looked at again with the next: chunks may cut a reference in two. */
  private static final int OVERLAP = 80;

  private final BodyReader bodies;
  private final Set<String> found = new TreeSet<>();
  private String tail = "";

  public ReferenceScan(BodyReader bodies) {
    this.bodies = bodies;
  }

  public List<Reference> of(State state) {
    for (String fleet : state.fleets()) {
      for (FleetTable<?> table : FleetTable.ALL) {
        state.fleet(fleet).rows(table).values().forEach(this::row);
      }
    }
    return found.stream().map(hash -> Reference.newBuilder().setSha256(hash).build()).toList();
  }

  private void row(MessageLite row) {
    look(row.toByteString().toString(StandardCharsets.ISO_8859_1));
    switch (row) {
      case Journal journal -> {
        stream(journal.getStreamId(), journal.getFirstSeq(), journal.getLastSeq());
        journal.getParkedSeqsList().forEach(seq -> stream(journal.getStreamId(), seq, seq));
      }
      case Conversation talk -> stream(talk.getStreamId(), talk.getFirstSeq(), talk.getLastSeq());
      case AgentCheckpoints saved ->
          saved
              .getCheckpointsList()
              .forEach(one -> stream(one.getStreamId(), 0, one.getChunks() - 1L));
      case StoredRun run -> stream(run.getOrder(), 1, run.getParts());
      default -> {}
    }
  }

  /** Goes on behind what was trimmed meanwhile. */
  private void stream(long id, long from, long to) {
    try {
      for (long next = from; next <= to; ) {
        next =
            1
                + bodies.read(
                    id,
                    next,
                    to,
                    (seq, array, offset, length) -> {
                      look(tail + new String(array, offset, length, StandardCharsets.ISO_8859_1));
                      return true;
                    });
      }
    } catch (DamagedBodyException e) {
      throw new IllegalStateException(
          "cannot list all large-object references because stored data is corrupt", e);
    }
  }

  private void look(String text) {
    ReferenceText.BEGINNING.matcher(text).results().forEach(match -> found.add(match.group(1)));
    tail = text.substring(Math.max(0, text.length() - OVERLAP));
  }
}
