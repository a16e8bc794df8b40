package io.caxton.state.snapshot.run;

import io.caxton.state.hash.Hash64;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;

/** The pages that were read last, of all files. Any thread; nobody changes a page. */
public final class PageCache {
  private record Page(long fileId, int number, byte[] bytes) {}

  private final AtomicReferenceArray<Page> pages;
  private final AtomicLong fileIds = new AtomicLong();

  private volatile Consumer<IOException> onDamage = cause -> {};

  /**
   * @param pagesMax a power of two
   */
  public PageCache(int pagesMax) {
    if (Integer.bitCount(pagesMax) != 1) {
      throw new IllegalArgumentException("pagesMax " + pagesMax);
    }
    this.pages = new AtomicReferenceArray<>(pagesMax);
  }

  /** Hears of every page that cannot be read as it was written; must not wait. */
  public void onDamage(Consumer<IOException> listener) {
    onDamage = listener;
  }

  void damaged(IOException cause) {
    onDamage.accept(cause);
  }

  long newFileId() {
    return fileIds.incrementAndGet();
  }

  /** Null if it is not here. */
  byte[] get(long fileId, int number) {
    Page page = pages.get(slot(fileId, number));
    return page != null && page.fileId() == fileId && page.number() == number ? page.bytes() : null;
  }

  void put(long fileId, int number, byte[] bytes) {
    pages.set(slot(fileId, number), new Page(fileId, number, bytes));
  }

  /** Neighbours of a file never meet. */
  private int slot(long fileId, int number) {
    return ((int) Hash64.mix(fileId) + number) & (pages.length() - 1);
  }
}
