import { request, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";

/** Calls a node's HTTP API. It avoids `fetch`, which tests often replace with a mock. */
export async function post<T>(address: string, path: string, body: object): Promise<T> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(`http://${address}/v1/${path}?payloads=json`, { method: "POST", agent: false }, resolve)
      .on("error", reject)
      .end(JSON.stringify(body));
  });
  const content = await text(response);
  if (response.statusCode !== 200) {
    throw new Error(`The server at ${address} rejected ${path}: ${content}`);
  }
  return JSON.parse(content) as T;
}
