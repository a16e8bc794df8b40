package io.caxton.client.cli.run;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.caxton.v1.EffectState;
import io.caxton.v1.RecordedEffect;

/** What the SDKs store in the result of a failed try. A missing field is empty. */
record FailureRecord(String type, String status, String traceback) {
  /** No SDK writes a larger record. */
  static final int BYTES_MAX = 32 << 10;

  static final FailureRecord NONE = new FailureRecord("", "", "");

  static boolean mayBeIn(RecordedEffect entry) {
    return entry.getState() != EffectState.EFFECT_STATE_DONE && !entry.getFailure().isEmpty();
  }

  static FailureRecord of(RecordedEffect entry) {
    try {
      return mayBeIn(entry)
              && JsonParser.parseString(entry.getResult().toStringUtf8())
                  instanceof JsonObject fields
              && fields.has("type")
              && fields.has("traceback")
          ? new FailureRecord(
              text(fields, "type"), text(fields, "status"), text(fields, "traceback"))
          : NONE;
    } catch (JsonParseException e) {
      return NONE;
    }
  }

  private static String text(JsonObject fields, String name) {
    return fields.get(name) instanceof JsonPrimitive value ? value.getAsString() : "";
  }
}
