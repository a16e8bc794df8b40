// Encrypts the content of every request, and decrypts that of every response.
import protobuf from "protobufjs";
import { EMPTY, type Init, type MessageType } from "../protocol/index.js";
import type { Envelopes } from "./envelopes.js";

type Fields = Record<string, unknown>;

/** Encrypted even if empty, so that a worker without the key never starts the work. */
export const INPUTS = new Set([
  "NewTask.payload",
  "Compensation.payload",
  "Completion.result",
  "NewMessage.body",
]);
export const BYTES = new Set([
  "Task.payload",
  "Task.result",
  "Grant.payload",
  "ParkedResult.result",
  "TaskOutcome.result",
  "RecordStep.result",
  "EndEffect.result",
  "RecordedEffect.result",
  "SettleEffectRequest.result",
  "Signal.payload",
  "ForkRunRequest.payload",
  "DocumentWrite.value",
  "Document.value",
  "Message.body",
  "NewEvent.body",
  "Event.body",
]);
export const FAILURES = new Set([
  "Failure.message",
  "RecordStep.failure",
  "EndEffect.failure",
  "NackMessagesRequest.failure",
]);
export const TEXTS = new Set([
  "Failure.traceback",
  "FailedAttempt.message",
  "FailedAttempt.traceback",
  "RecordedEffect.failure",
  "TaskOutcome.failure",
  "InboxMessage.failure",
  "Extension.progress",
  "Task.progress",
  "Grant.progress",
  "NewQuestion.text",
  "NewQuestion.permits",
  "Question.answer",
  "Question.note",
  "AnswerQuestionRequest.note",
]);
/** The cluster compares the content of these messages if their id is used again. */
const IDS: Record<string, string> = {
  NewTask: "id",
  Signal: "id",
  Schedule: "id",
  ForkRunRequest: "newTaskId",
  SubmitSagaRequest: "sagaId",
  SubmitGroupRequest: "groupId",
  AskQuestionRequest: "questionId",
  AnswerQuestionRequest: "questionId",
};

export function sealed<T>(
  envelopes: Envelopes,
  type: MessageType<T>,
  data: Uint8Array,
): Uint8Array {
  if (!envelopes.codec) return data;
  const request = type.decode(Buffer.from(data));
  seal(envelopes, type.schema, request as Fields);
  return type.encode(request as Init<T>);
}

/**
 * A value that cannot be decrypted keeps its envelope, because a response can serve many runs.
 * Only output throws UnreadablePayload.
 */
export function opened<T>(envelopes: Envelopes, type: MessageType<T>, data: Buffer): T {
  const response = type.decode(data);
  if (envelopes.codec || type.schema.name === "ReadPartsResponse")
    open(envelopes, type.schema, response as Fields);
  return response;
}

function seal(envelopes: Envelopes, type: protobuf.Type, message: Fields, context?: string): void {
  // Its tasks only declare options.
  if (type.name === "WorkerDeclaration" || type.name === "WorkerVersion") return;
  const asks =
    type.name === "RunItem" && ["ask", "question"].some((key) => Object.hasOwn(message, key));
  const id = asks ? "key" : IDS[type.name];
  if (id && message[id]) context = message[id] as string;
  for (const { name: key, resolvedType, partOf } of type.fieldsArray) {
    const name = `${type.name}.${key}`;
    if (!Object.hasOwn(message, key) && !INPUTS.has(name)) continue;
    const value = message[key];
    const bytes = value as Buffer;
    if (resolvedType instanceof protobuf.Type)
      for (const inner of [value].flat()) seal(envelopes, resolvedType, inner as Fields, context);
    else if (INPUTS.has(name) || (BYTES.has(name) && (bytes.length || partOf)))
      message[key] = envelopes.seal(bytes, context);
    else if (FAILURES.has(name)) message[key] = envelopes.sealFailure(value as string);
    else if (TEXTS.has(name)) message[key] = envelopes.sealText(value as string, context);
    else if (name === "Part.body" && bytes.length) {
      message.encryptedBody = envelopes.seal(bytes);
      message.decryptedBytes = bytes.length;
      message.body = EMPTY;
    } else if (name === "Origin.argumentsDigest" && value) {
      const digest = Buffer.alloc(4);
      digest.writeUInt32BE(value as number);
      message.encryptedDigest = envelopes.seal(digest);
      message.argumentsDigest = 0;
    }
  }
}

function open(envelopes: Envelopes, type: protobuf.Type, message: Fields): void {
  for (const [key, value] of Object.entries(message)) {
    const name = `${type.name}.${key}`;
    const resolvedType = type.fields[key]?.resolvedType;
    if (resolvedType instanceof protobuf.Type)
      for (const inner of [value].flat()) open(envelopes, resolvedType, inner as Fields);
    else if (INPUTS.has(name) || BYTES.has(name))
      message[key] = tryOpen(envelopes, value as Buffer);
    else if (TEXTS.has(name))
      message[key] = tryOpen(envelopes, Buffer.from(value as string)).toString();
    else if (name === "Part.encryptedBody") message.body = envelopes.open(value as Buffer);
    else if (name === "Origin.encryptedDigest") {
      const digest = tryOpen(envelopes, value as Buffer);
      if (digest.length === 4)
        Object.assign(message, { argumentsDigest: digest.readUInt32BE(), encryptedDigest: EMPTY });
    }
  }
}

function tryOpen(envelopes: Envelopes, value: Buffer): Buffer {
  try {
    return envelopes.open(value);
  } catch {
    return value;
  }
}
