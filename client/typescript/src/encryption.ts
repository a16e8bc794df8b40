// Payload codecs, which encrypt values before they leave the client.
import { createCipheriv, createDecipheriv, createHmac, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";

const NONCE_BYTES = 12;
const TAG_BYTES = 16;

export interface PayloadCodec {
  /** Unless `context` is undefined, the same arguments must give the same output. */
  encode(data: Uint8Array, context?: string): Uint8Array;
  /** Throws if it cannot, with a message that says why. */
  decode(data: Uint8Array): Uint8Array;
  /** 16 bytes that survive a key rotation. The cluster compares them if an id is reused. */
  fingerprint?(data: Uint8Array, context: string): Uint8Array;
}

/** AES-256-GCM with key ids, in the format that the Java and Python SDKs also use. */
export class AesGcmCodec implements PayloadCodec {
  readonly #keys: Map<string, Buffer[]>;
  readonly #fingerprintKey: Buffer;
  readonly #current: string;

  /**
   * Takes the text of a key file: lines of ID=BASE64. One id is "fingerprint", and the first of the
   * other keys encrypts. Keys that share an id are tried in turn.
   */
  constructor(keys: string) {
    this.#keys = parse(keys);
    const fingerprintKey = this.#keys.get("fingerprint")?.[0];
    this.#keys.delete("fingerprint");
    const [current] = this.#keys.keys();
    if (!fingerprintKey || !current)
      throw new TypeError("the keys need a line fingerprint=KEY and at least one other key");
    this.#fingerprintKey = fingerprintKey;
    this.#current = current;
  }

  static fromFile(file: string): AesGcmCodec {
    let keys;
    try {
      keys = readFileSync(file, "utf8");
    } catch {
      throw new TypeError(
        file.includes("=")
          ? "it must be the path of a readable file, not the keys"
          : `cannot read ${file}`,
      );
    }
    return new AesGcmCodec(keys);
  }

  encode(data: Uint8Array, context?: string): Uint8Array {
    const id = this.#current;
    const nonce =
      context === undefined ? randomBytes(NONCE_BYTES) : this.#mac(data, context).subarray(16, 28);
    const cipher = createCipheriv("aes-256-gcm", this.#keys.get(id)![0]!, nonce).setAAD(
      Buffer.from(id),
    );
    const encrypted = [cipher.update(data), cipher.final(), cipher.getAuthTag()];
    return Buffer.concat([Buffer.from(`${id}:`), nonce, ...encrypted]);
  }

  decode(data: Uint8Array): Uint8Array {
    const id = /^[\w.-]{1,32}(?=:)/.exec(String.fromCharCode(...data.subarray(0, 33)))?.[0] ?? "";
    const start = id.length + 1 + NONCE_BYTES;
    if (!id || data.length < start + TAG_BYTES) throw new Error("it was written by another codec");
    const keys = this.#keys.get(id);
    if (!keys) throw new Error(`this client has no key '${id}'`);
    for (const key of keys) {
      const cipher = createDecipheriv("aes-256-gcm", key, data.subarray(id.length + 1, start));
      cipher.setAAD(Buffer.from(id)).setAuthTag(data.subarray(-TAG_BYTES));
      try {
        return Buffer.concat([cipher.update(data.subarray(start, -TAG_BYTES)), cipher.final()]);
      } catch {
        // Another key with this id may match.
      }
    }
    throw new Error(`the key '${id}' is wrong, or the value was altered`);
  }

  fingerprint(data: Uint8Array, context: string): Uint8Array {
    return this.#mac(data, context).subarray(0, 16);
  }

  #mac(data: Uint8Array, context: string): Buffer {
    const hmac = createHmac("sha256", this.#fingerprintKey);
    return hmac
      .update(`${Buffer.byteLength(context)}:${context}`)
      .update(data)
      .digest();
  }
}

function parse(text: string): Map<string, Buffer[]> {
  if (typeof text !== "string") throw new TypeError("keys must be the text of a key file");
  const keys = new Map<string, Buffer[]>();
  for (const [index, line] of text.split("\n").entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, id, key] = /^([\w.-]{1,32}) *= *([A-Za-z0-9+/]{43}=)$/.exec(line.trim()) ?? [];
    if (!id || !key)
      throw new TypeError(
        `line ${index + 1} of the keys must be ID=KEY, with an id of 1 to 32 characters of [A-Za-z0-9._-] and a key of 32 bytes in Base64`,
      );
    keys.set(id, [...(keys.get(id) ?? []), Buffer.from(key, "base64")]);
  }
  return keys;
}
