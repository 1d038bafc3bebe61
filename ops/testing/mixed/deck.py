"""Random selection with full coverage: every card is drawn once before any is drawn again."""

import random
from collections.abc import Iterable


class Deck:
    def __init__(self, cards: Iterable[str], rng: random.Random) -> None:
        self.cards, self._rng = sorted(cards), rng
        self._left: list[str] = []
        self.drawn: set[str] = set()

    @property
    def all_drawn(self) -> bool:
        return len(self.drawn) == len(self.cards)

    def peek(self) -> str:
        if not self._left:
            self._left = self._rng.sample(self.cards, len(self.cards))
        return self._left[-1]

    def draw(self) -> str:
        self.drawn.add(self.peek())
        return self._left.pop()


def share(cards: Iterable[str], part: int, parts: int) -> list[str]:
    """Deals the cards in turn to the parts, which count from 1 and wrap around."""
    return sorted(cards)[(part - 1) % parts::parts]


def fork(rng: random.Random) -> random.Random:
    """Returns a separate generator, for another thread or a timing-dependent number of draws."""
    return random.Random(rng.getrandbits(64))
