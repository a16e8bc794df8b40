package io.caxton.jepsen.demo.agents;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.v1.Message;
import io.caxton.v1.ReadHistoryRequest;
import io.caxton.v1.ReadOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What became of the questions in the conversations: each must have one answer, and no other. */
final class Answers {
  // By conversation and what the question asked to be named in its answer.
  private final Map<String, Integer> questions = new TreeMap<>();
  private final Map<String, Integer> answers = new TreeMap<>();
  private final long owed;

  Answers(long owed) {
    this.owed = owed;
  }

  /** Of those that this agent asked, read from the histories of these conversations. */
  static Answers to(CaxtonClient client, String asker, List<String> conversations) {
    Answers all =
        new Answers(
            CaxtonException.join(
                    client.conversations().obligations(asker, ReadOptions.getDefaultInstance()))
                .getOwedTotal());
    for (String conversation : conversations) {
      client
          .conversations()
          .history(
              ReadHistoryRequest.newBuilder().setConversationId(conversation).build(),
              messages -> messages.forEach(all::count))
          .done()
          .join();
    }
    return all;
  }

  void count(Message message) {
    if (!message.getReplyWith().isEmpty()) {
      questions.merge(message.getConversationId() + " " + message.getReplyWith(), 1, Integer::sum);
    }
    if (!message.getInReplyTo().isEmpty()) {
      answers.merge(message.getConversationId() + " " + message.getInReplyTo(), 1, Integer::sum);
    }
  }

  int questions() {
    return questions.size();
  }

  /** Everything that is not as it must be. */
  List<String> faults() {
    List<String> faults = new ArrayList<>();
    Set<String> all = new TreeSet<>(questions.keySet());
    all.addAll(answers.keySet());
    for (String question : all) {
      int asked = questions.getOrDefault(question, 0);
      int answered = answers.getOrDefault(question, 0);
      if (asked != 1 || answered != 1) {
        faults.add(
            "question %s was asked %d times and answered %d times"
                .formatted(question, asked, answered));
      }
    }
    if (owed > 0) {
      faults.add(owed + " questions have no reply");
    }
    return faults;
  }
}
