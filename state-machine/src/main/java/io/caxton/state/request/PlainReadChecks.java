package io.caxton.state.request;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.state.check.Characters;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.PageChecks;
import io.caxton.state.check.Path;
import io.caxton.v1.Page;
import io.caxton.v1.ReadOptions;

/**
 * Reads that have nothing but fleet, options, page, the names of what they ask for, and plain
 * conditions.
 */
final class PlainReadChecks {
  private PlainReadChecks() {}

  static void check(Checks checks, Message request) {
    for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
      switch (request.getField(field)) {
        case ReadOptions read -> PageChecks.options(checks, read);
        case Page page -> PageChecks.page(checks, page);
        case String fleet when field.getName().equals("fleet") -> CommonChecks.fleet(checks, fleet);
        case Boolean either -> {}
        case Long number -> checks.range(Path.ROOT, field.getName(), number, 0, Long.MAX_VALUE);
        case String condition when field.hasPresence() ->
            checks.textMax(Path.ROOT, field.getName(), condition, CommonChecks.ID_CHARACTERS_MAX);
        case String name ->
            checks.name(
                Path.ROOT, field.getName(), name, Characters.ID, CommonChecks.ID_CHARACTERS_MAX);
        default -> throw new IllegalArgumentException("no check is written for " + field);
      }
    }
  }
}
