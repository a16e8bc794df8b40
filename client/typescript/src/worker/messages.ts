// What the main thread and the lease thread tell each other.
import type { MessagePort } from "node:worker_threads";
import { MessageType, type pb } from "../protocol/index.js";

export interface Agent {
  agentId: string;
  epoch: number;
}

export interface Registration {
  agent: Agent;
  millis: number;
  /** Shared memory with the time at which the agent's lease ends. */
  expires: BigInt64Array;
  port: MessagePort;
}

export type Hold = [taskId: string, fence: number, leaseMillis: number];

export type Update = { at: number; hold: Hold[]; drop: string[] } | "close";

export type Notice =
  | { kind: "lost"; grant: pb.HeldGrant; why: string }
  | { kind: "renewed" }
  | { kind: "missing"; grant: Uint8Array }
  | { kind: "ended"; reason: string; why: string };

export const GRANT = new MessageType<pb.Grant>("Grant");

export function grantKey({ taskId, fence }: pb.HeldGrant): string {
  return `${fence} ${taskId}`;
}
