package io.caxton.server.http.call;

import io.caxton.v1.Call;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Numbers for the changes of callers that bring none, in a session of this node. A new session is
 * opened when one answer keeps too many outcomes from being forgotten. Thread-safe.
 */
final class OwnNumbers {
  /** Below what one session may have open. */
  private static final int SEQUENCES_MAX = 8_192;

  private static final long OPENING_POLL_MILLIS = 50;

  /** Opens a session and gives its id. */
  interface Opening {
    long open() throws InterruptedException;
  }

  /** A session, and the sequences in it that have been answered out of order. */
  private static final class Window {
    final long id;
    final AtomicLong last = new AtomicLong();
    final AtomicLong firstOpen = new AtomicLong(1);
    final Set<Long> answered = ConcurrentHashMap.newKeySet();

    Window(long id) {
      this.id = id;
    }

    boolean isFull() {
      return last.get() - firstOpen.get() >= SEQUENCES_MAX;
    }
  }

  // Only opening takes a lock. Virtual threads leave a lock's queue one per turn of the scheduler,
  // which takes seconds when many connections are busy.
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicReference<Window> current = new AtomicReference<>();

  Call next(Opening opening) throws InterruptedException {
    Window window = current.get();
    if (window == null || window.isFull()) {
      window = open(opening);
    }
    return Call.newBuilder()
        .setSessionId(window.id)
        .setSequence(window.last.incrementAndGet())
        .setFirstOpen(window.firstOpen.get())
        .build();
  }

  private Window open(Opening opening) throws InterruptedException {
    // Polling lets all waiters continue at once when the session is there.
    while (true) {
      boolean opens = lock.tryLock();
      try {
        Window window = current.get();
        if (window != null && !window.isFull()) {
          return window;
        }
        if (opens) {
          current.set(new Window(opening.open()));
        } else {
          Thread.sleep(OPENING_POLL_MILLIS);
        }
      } finally {
        if (opens) {
          lock.unlock();
        }
      }
    }
  }

  /** Nobody will ask for this one's outcome again. */
  void answered(Call call) {
    Window window = current.get();
    if (window != null && window.id == call.getSessionId()) {
      window.answered.add(call.getSequence());
      while (window.answered.remove(window.firstOpen.get())) {
        window.firstOpen.incrementAndGet();
      }
    }
  }

  /** The cluster does not know the session any more. */
  void expired(Call call) {
    current.updateAndGet(
        window -> window != null && window.id == call.getSessionId() ? null : window);
  }
}
