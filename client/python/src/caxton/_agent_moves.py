"""Notices new code that both edits the prompts of an agent's runs and moves the runs.

An edited run is matched by its place. The words in which the records differ show if that is wrong.
"""

import re
import zlib
from collections import defaultdict
from collections.abc import Mapping

_WORD = re.compile(r"\\[nrt]|\d{4}-\d\d-\d\d|(\w+)")
# A record keeps this many words from each end of its input.
_KEPT = 32
# Only so much is read from each end, because an input may contain files.
_CHARACTERS = 8192
# A word in more records than this identifies none of them.
_OWNERS_MAX = 8
# Marks a small number, which counts little because it may be the run's position.
_WEAK = "#"


def words_of(text: str) -> list[str]:
    """Returns checksums of the distinct words, apart from dates."""
    if len(text) > 2 * _CHARACTERS:
        text = f"{text[:_CHARACTERS]} {text[-_CHARACTERS:]}"
    return [
        f"{_WEAK * (word.isdigit() and len(word) < 4)}{zlib.crc32(word.encode()) >> 8:x}"
        for word in dict.fromkeys(_WORD.findall(text))
        if word
    ]


def sample(words: list[str]) -> str:
    return " ".join(dict.fromkeys(words[:_KEPT] + words[-_KEPT:]))


class Moves:
    def __init__(self, samples: Mapping[int, str]) -> None:
        owners: dict[str, list[int]] = defaultdict(list)
        for number, words in samples.items():
            for word in words.split():
                owners[word].append(number)
        most = min(_OWNERS_MAX, len(samples) - 1)
        self._owners = {word: numbers for word, numbers in owners.items() if len(numbers) <= most}
        self._totals = self._weights(list(self._owners))
        # The share of each record's words in the run that took it, and in its closest rival.
        self._taken: dict[int, float] = {}
        self._rivals: dict[int, float] = {}

    def is_moved(self, number: int, words: list[str]) -> bool:
        """Notes that a run without an equal record has got this number."""
        shares = {n: weight / self._totals[n] for n, weight in self._weights(words).items()}
        own = self._taken[number] = shares.pop(number, 0)
        for other, share in shares.items():
            # A changed status can bring some words of another record, but leaves some of its own.
            if share > max(own, 0.45, min(0.9, 2.9 * own)):
                self._rivals[other] = max(share, self._rivals.get(other, 0))
        return any(self._rivals.get(n, 0) > self._taken.get(n, 1) for n in (number, *shares))

    def _weights(self, words: list[str]) -> dict[int, int]:
        weights: dict[int, int] = defaultdict(int)
        for word in words:
            for number in self._owners.get(word, ()):
                weights[number] += 1 if word.startswith(_WEAK) else 100
        return weights
