package io.caxton.client.langchain4j;

import io.caxton.client.langchain4j.LostParameters.Kind;
import java.util.List;

/**
 * One stored change to a parameter or an object.
 *
 * @param path names the object that was changed in place; empty if the parameter itself was set
 * @param version counts the changes to the parameter or object
 * @param check a checksum of the replaced values
 * @param slots the new values; empty if they are not data
 * @param removed the keys that a map lost
 * @param loss null unless the parameter was set to something that is not data, or a flag was set
 *     along with a client that is left out
 * @param raced whether a concurrent tool may have made the change
 * @param rivals the idempotency keys of those concurrent calls that had started
 * @param moves a checksum of where the objects that it names by path were first seen
 * @param base for a change in place, the version of the parameter that still holds the object
 * @param isNew whether the parameter's object was put there during this call or a concurrent one
 */
record Change(
    String parameter,
    String path,
    int version,
    int check,
    String slots,
    String removed,
    Kind loss,
    boolean raced,
    List<String> rivals,
    int moves,
    int base,
    boolean isNew) {
  static Change of(
      Object parameter,
      int version,
      String slots,
      Kind loss,
      List<String> rivals,
      boolean isObject) {
    return new Change(
        (String) parameter, "", version, 0, slots, "", loss, false, rivals, 0, 0, isObject);
  }

  Change withMoves(int checksum) {
    return new Change(
        parameter, path, version, check, slots, removed, loss, raced, rivals, checksum, base,
        isNew);
  }
}
