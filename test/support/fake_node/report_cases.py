"""
Connects unittest to jest. `list MODULE…` prints the ids of the modules' cases. `run MODULE` prints each id with its failure, which is
empty if the case has passed. Both print JSON as their last line.
"""

import json
import sys
from collections.abc import Iterator
from importlib import import_module
from typing import Union
from unittest import TestCase, TestResult, TestSuite, defaultTestLoader


def cases_in(test: Union[TestCase, TestSuite]) -> Iterator[TestCase]:
    if isinstance(test, TestCase):
        yield test
    else:
        for each in test:
            yield from cases_in(each)


def failure_of(case: TestCase) -> str:
    result = TestResult()
    TestSuite([case]).run(result)
    skips = [f"skipped: {reason}" for _, reason in result.skipped]
    return "\n".join([trace for _, trace in result.errors + result.failures] + skips)


if __name__ == "__main__":
    action, *modules = sys.argv[1:]
    cases = [case for name in modules for case in cases_in(defaultTestLoader.loadTestsFromModule(import_module(name)))]
    report = [case.id() for case in cases] if action == "list" else {case.id(): failure_of(case) for case in cases}
    print("\n" + json.dumps(report))
