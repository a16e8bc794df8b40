import { createOpenAI } from "@ai-sdk/openai";

const CALL = [
  { type: "reasoning", id: "rs_1", encrypted_content: "sealed", summary: [] },
  {
    type: "function_call",
    id: "fc_1",
    call_id: "c1",
    name: "pay",
    arguments: "{}",
    status: "completed",
  },
];
const TEXT = '{"n":1}';
const ANSWER = [
  {
    type: "message",
    id: "msg_1",
    role: "assistant",
    content: [{ type: "output_text", text: TEXT, annotations: [] }],
  },
];

/** OpenAI's client for the Responses API, whose model reasons, calls `pay` and then answers. */
export function responsesModel(requests: unknown[]) {
  const respond = (body: string) => {
    requests.push(JSON.parse(body));
    const output = body.includes("function_call_output") ? ANSWER : CALL;
    const response = {
      id: "resp_1",
      created_at: 1,
      model: "gpt-5",
      output,
      usage: { input_tokens: 7, output_tokens: 3 },
    };
    if (!body.includes('"stream":true')) return Response.json(response);
    const events = [
      { type: "response.created", response },
      ...output.flatMap((item, output_index) => [
        { type: "response.output_item.added", output_index, item },
        ...(output === ANSWER
          ? [{ type: "response.output_text.delta", output_index, item_id: item.id, delta: TEXT }]
          : []),
        { type: "response.output_item.done", output_index, item },
      ]),
      { type: "response.completed", response },
    ];
    return new Response(events.map((event) => `data: ${JSON.stringify(event)}\n\n`).join(""));
  };
  return createOpenAI({
    apiKey: "unused",
    baseURL: "http://127.0.0.1",
    fetch: (_, init) => Promise.resolve(respond(init!.body as string)),
  }).responses("gpt-5");
}
