"""A durable tool-calling agent that asks a person before it refunds an order.

It works with any OpenAI-compatible endpoint: set OPENAI_BASE_URL, OPENAI_MODEL and, if the
endpoint needs it, OPENAI_API_KEY. The shop is a stand-in, and no money is moved.
"""

import argparse
import json
import os
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from caxton import App, EffectCall, FinalFailure, Run

Json = dict[str, Any]

ORDERS = {"A7": {"id": "A7", "item": "teapot", "cents": 900}}
TURNS_MAX = 10
TOOLS = [
    {
        "type": "function",
        "function": {
            "name": name,
            "description": description,
            "parameters": {
                "type": "object",
                "properties": {"order": {"type": "string", "description": "The order's id."}},
                "required": ["order"],
            },
        },
    }
    for name, description in [
        ("look_up_order", "Returns an order's item and price."),
        ("refund_order", "Refunds an order in full, if a person approves."),
    ]
]

app = App(declare_options=True)


@app.task
async def support(run: Run, request: str) -> str:
    messages: list[Json] = [
        {"role": "system", "content": "You help a shop's customers. Refund broken items."},
        {"role": "user", "content": request},
    ]
    for turn in range(TURNS_MAX):
        reply = await run.step(f"model-{turn}", complete, messages)
        if not reply.get("tool_calls"):
            return reply.get("content") or ""
        messages.append(reply)
        for index, call in enumerate(reply["tool_calls"]):
            output = await use_tool(run.scope(f"tool-{turn}-{index}"), call["function"])
            messages.append({"role": "tool", "tool_call_id": call["id"], "content": output})
    raise FinalFailure(f"The model did not finish in {TURNS_MAX} turns.")


async def use_tool(run: Run, tool: Json) -> str:
    """Runs one tool call. The model's mistakes are returned to it, so that it can correct them."""
    try:
        order_id = str(json.loads(tool["arguments"])["order"])
    except ValueError, KeyError, TypeError:
        return "The arguments must be a JSON object with the field 'order'."
    order = await run.step("load", load_order, order_id)
    if order is None:
        return f"There is no order {order_id}."
    if tool["name"] == "look_up_order":
        return json.dumps(order)
    if tool["name"] != "refund_order":
        return f"There is no tool {tool['name']}."
    if not await run.approve("approve", f"Refund order {order_id}?", permits=order):
        return "The refund was declined."
    return await run.effect("refund", refund, order)


def load_order(order_id: str) -> Json | None:
    return ORDERS.get(order_id)


def refund(call: EffectCall, order: Json) -> str:
    print(f"Refunding {order['id']} with idempotency key {call.idempotency_key}", flush=True)
    return f"Refunded {order['cents']} cents."


def complete(messages: list[Json]) -> Json:
    """Calls the model. Exceptions other than FinalFailure make the step try again."""
    print("Calling the model", flush=True)
    url = os.environ["OPENAI_BASE_URL"].rstrip("/") + "/chat/completions"
    body = {"model": os.environ["OPENAI_MODEL"], "messages": messages, "tools": TOOLS}
    headers = {"Content-Type": "application/json", "User-Agent": "caxton-example"}
    if key := os.environ.get("OPENAI_API_KEY"):
        headers["Authorization"] = f"Bearer {key}"
    try:
        with urlopen(Request(url, json.dumps(body).encode(), headers), timeout=120) as response:
            return dict(json.load(response)["choices"][0]["message"])
    except HTTPError as error:
        if error.code in (408, 429) or error.code >= 500:
            raise
        detail = error.read(1000).decode(errors="replace")
        raise FinalFailure(f"{url} responded with {error.code}: {detail}") from error


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--scripted", action="store_true", help="use fixed replies, not an LLM")
    if parser.parse_args().scripted:
        import scripted_model

        os.environ.update(OPENAI_BASE_URL=scripted_model.start(), OPENAI_MODEL="scripted")
        os.environ["no_proxy"] = "127.0.0.1"
        print("Using a SCRIPTED model: its replies are fixed, and no LLM is called.")
    elif not (os.environ.get("OPENAI_BASE_URL") and os.environ.get("OPENAI_MODEL")):
        parser.error("set OPENAI_BASE_URL and OPENAI_MODEL, or pass --scripted")
    print(f"Process {os.getpid()} serves the queue 'support'.", flush=True)
    app.serve()
