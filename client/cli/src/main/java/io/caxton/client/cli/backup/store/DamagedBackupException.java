package io.caxton.client.cli.backup.store;

import java.io.IOException;

/** A file of a backup is missing, or not as it was written. */
public final class DamagedBackupException extends IOException {
  private static final long serialVersionUID = 1L;

  DamagedBackupException(String message) {
    super(message);
  }
}
