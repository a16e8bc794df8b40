package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.v1.RunItem;

/** Lets the testkit watch and interrupt an invocation. Any thread of the handler may call it. */
public interface Observer {
  Observer NONE = new Observer() {};

  /** The handler itself has begun an operation. */
  default void began(String key) {}

  /** The operation starts a child, question or other entry of the cluster with this item. */
  default void requested(String key, RunItem item) {}

  /** The handler itself is about to receive an outcome. */
  default void observed(String key) {}

  /** An effect's code has returned. An exception takes the place of its result. */
  default void called(String key, ByteString result) throws Exception {}

  /** A step's code has returned. Returns true to discard its result, as a crash would. */
  default boolean losesResult(String key) {
    return false;
  }

  /** Whether to omit the backoffs that are too short for the cluster's clock to measure. */
  default boolean skipsBackoffs() {
    return false;
  }
}
