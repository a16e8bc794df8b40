import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/** Sometimes keeps its caller at a lock, as a class loader or a cold cache does. */
final class LawLibrary {
  private static final int CALLS_PER_DELAY = 30;
  private static final long DELAY_MILLIS = 400;

  private final AtomicBoolean held = new AtomicBoolean();

  private LawLibrary() {}

  static void call() {
    if (ThreadLocalRandom.current().nextInt(CALLS_PER_DELAY) == 0) {
      LawLibrary library = new LawLibrary();
      Thread.ofPlatform().inheritInheritableThreadLocals(false).start(library::hold);
      while (!library.held.get()) {
        Thread.onSpinWait();
      }
      library.pass();
    }
  }

  private synchronized void hold() {
    held.set(true);
    try {
      Thread.sleep(DELAY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void pass() {
    held.set(false);
  }
}
