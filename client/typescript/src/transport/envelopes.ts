import type { PayloadCodec } from "../encryption.js";
import { PayloadError, UnreadablePayload } from "../errors.js";
import { asError } from "../failures.js";
import type { pb } from "../protocol/index.js";

const HEADER = /^caxton-encrypted(-text)?:(?:[0-9a-f]{32})?:/;
// What the cluster reads in a failure when it plans a resume.
const HINT =
  /^the call was made, but its result is unusable|(?:(?:Step|Effect|Child)Failed:|step|effect) '[A-Za-z0-9._:/-]{1,128}' failed|child run [0-9a-fx]{1,64}\/[A-Za-z0-9._:/-]{1,128} failed/;

/** Puts single values into envelopes and takes them out; see docs/internals/encryption.md. */
export class Envelopes {
  constructor(readonly codec?: PayloadCodec) {}

  seal(data: Uint8Array, context?: string): Uint8Array {
    if (!this.codec) return data;
    const header = Buffer.from(`caxton-encrypted:${this.#fingerprint(data, context)}:`);
    return Buffer.concat([header, this.codec.encode(data, context)]);
  }

  sealText(text: string, context?: string, hint = ""): string {
    if (!this.codec || !text) return text;
    const data = Buffer.from(text);
    const encoded = Buffer.from(this.codec.encode(data, context)).toString("base64");
    return `caxton-encrypted-text:${this.#fingerprint(data, context)}:${encoded}:${hint};`;
  }

  sealFailure(text: string): string {
    if (text === "cancelled by the handler") return text;
    return this.sealText(text, undefined, HINT.exec(text)?.[0]);
  }

  /** Returns plaintext unchanged, and throws UnreadablePayload without the right key. */
  open(value: Buffer): Buffer {
    const header = headerOf(value);
    if (!header) return value;
    if (!this.codec) throw new UnreadablePayload("it is encrypted, but this client has no keys");
    let data = value.subarray(header[0].length);
    if (header[1]) data = Buffer.from(data.toString("latin1", 0, data.indexOf(":")), "base64");
    try {
      return Buffer.from(this.codec.decode(data));
    } catch (error) {
      throw new UnreadablePayload(asError(error).message);
    }
  }

  /** Throws if the transport had to leave a value in its envelope. */
  require(...values: (Buffer | string | undefined)[]): void {
    const sealed = values.find((value) => value && headerOf(value));
    if (!sealed) return;
    this.open(Buffer.from(sealed));
    throw new UnreadablePayload("the codec failed temporarily, or the value is encrypted twice");
  }

  requireEntry({ result, failure, origin, question }: pb.RecordedEffect): void {
    const { asked, answer, note } = question;
    this.require(result, failure, origin.encryptedDigest, asked.text, answer, note);
  }

  #fingerprint(data: Uint8Array, context?: string): string {
    if (context === undefined || !this.codec?.fingerprint) return "";
    const hash = Buffer.from(this.codec.fingerprint(data, context));
    if (hash.length === 16) return hash.toString("hex");
    throw new TypeError(`the codec's fingerprint has ${hash.length} bytes, but must have 16`);
  }
}

/** Readers would try to decrypt such a value, and its run would wait for a key forever. */
export function checkPlain(value: Buffer | string | undefined, what: string): void {
  const header = value && headerOf(value);
  if (header) throw new PayloadError(`${what} begins with '${header[0]}', which is reserved`);
}

function headerOf(value: Buffer | string): RegExpExecArray | null {
  if (typeof value === "string") return HEADER.exec(value);
  return value[0] === "c".charCodeAt(0) ? HEADER.exec(value.toString("latin1", 0, 64)) : null;
}
