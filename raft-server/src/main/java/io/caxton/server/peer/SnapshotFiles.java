package io.caxton.server.peer;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.function.BooleanSupplier;

/** The snapshot files that this node offers to its peers. */
public interface SnapshotFiles {
  /** Opens a file for reading; it stays readable even if it is deleted meanwhile. */
  FileChannel open(String fileName) throws IOException;

  /** None while this node knows that its state is wrong. */
  default SnapshotFiles unless(BooleanSupplier inDoubt) {
    return fileName -> {
      if (inDoubt.getAsBoolean()) {
        throw new NoSuchFileException(
            fileName,
            null,
            "this node does not serve snapshots while its own state is being replaced");
      }
      return open(fileName);
    };
  }
}
