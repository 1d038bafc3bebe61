"""The command line and the progress report of a program of ops/testing/run."""

import argparse
import pathlib
import time
from collections.abc import Callable, Collection, Iterable

from . import TARGET


def path(text: str) -> pathlib.Path:
    return pathlib.Path(text).resolve()


def parser(name: str, description: str | None,
           scenarios: Collection[str] = ()) -> argparse.ArgumentParser:
    def scenario(text: str) -> str:
        return text if text in scenarios else result.error(f"there is no scenario '{text}'")

    result: argparse.ArgumentParser = argparse.ArgumentParser(
        prog=f"ops/testing/run {name}", description=description,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    result.add_argument("--out", type=path, default=TARGET / f"{name}-test", metavar="DIR",
                        help="the directory for the logs")
    if scenarios:
        result.add_argument("scenarios", nargs="*", type=scenario, metavar="SCENARIO",
                            help=", ".join(scenarios))
    return result


def run_scenarios(names: Iterable[str], run: Callable[[str], object]) -> None:
    for name in names:
        started = time.monotonic()
        print(f"{name} ...", flush=True)
        run(name)
        print(f"{name} passed in {time.monotonic() - started:.0f} s", flush=True)
