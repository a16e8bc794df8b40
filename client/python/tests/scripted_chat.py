"""A LangChain chat model that follows a script, and rejects tool calls without results."""

import json

from langchain_core.language_models import BaseChatModel
from langchain_core.language_models.chat_models import generate_from_stream
from langchain_core.messages import AIMessageChunk
from langchain_core.outputs import ChatGenerationChunk


def calling(*calls):
    """Returns an input that makes the model call these tools, each a name and its arguments."""
    return {"messages": [json.dumps(calls)]}


class ScriptedChat(BaseChatModel):
    @property
    def _llm_type(self):
        return "scripted"

    def bind_tools(self, *_, **__):
        return self

    def _generate(self, messages, *_, **__):
        return generate_from_stream(self._stream(messages))

    def _stream(self, messages, *_, **__):
        asked = [call["id"] for each in messages for call in getattr(each, "tool_calls", ())]
        assert sorted(asked) == sorted(m.tool_call_id for m in messages if m.type == "tool")
        wanted = json.loads(messages[-1].text) if messages[-1].type == "human" else []
        for word in ("Let me ", "see. ") if wanted else ("All ", "done."):
            yield ChatGenerationChunk(message=AIMessageChunk(word))
        for index, (name, args) in enumerate(wanted):
            call = {"name": name, "args": args, "id": f"call-{len(messages)}-{index}"}
            yield ChatGenerationChunk(message=AIMessageChunk("", tool_calls=[call]))
