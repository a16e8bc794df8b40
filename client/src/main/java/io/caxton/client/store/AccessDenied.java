package io.caxton.client.store;

import java.io.IOException;

/** Status 403. S3 also returns it for a missing object if the caller may not list the bucket. */
final class AccessDenied extends IOException {
  private static final long serialVersionUID = 1;

  AccessDenied(String message, Throwable cause) {
    super(message, cause);
  }
}
