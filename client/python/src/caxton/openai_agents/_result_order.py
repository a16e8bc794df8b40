"""Orders tool results like a plain run, which adds those that waited each time that it resumes."""

from typing import Any


class ResultOrder:
    def __init__(self) -> None:
        # For each turn, how often a plain run would have resumed before each call ended.
        self._turns: list[dict[str, int]] = [{}]

    @property
    def resumes(self) -> int:
        return sum(max(turn.values(), default=0) for turn in self._turns)

    def begin_turn(self) -> None:
        self._turns.append({})

    def add(self, call_id: str, resumes: int) -> None:
        self._turns[-1][call_id] = self._turns[-1].get(call_id, 0) + resumes

    def sorted(self, items: list[Any]) -> list[Any]:
        ordered, end = [*items], len(items)
        # Earlier turns may have used the same ids.
        for turn in reversed(self._turns) if self.resumes else ():
            places = {
                item["call_id"]: place
                for place, item in enumerate(items[:end])
                if isinstance(item, dict)
                and item.get("type") == "function_call_output"
                and item.get("call_id") in turn
            }
            sources = sorted((turn[id], place) for id, place in places.items())
            for place, (_, source) in zip(sorted(places.values()), sources, strict=True):
                ordered[place] = items[source]
            end = min(places.values(), default=end)
        return ordered
