"""Reads texts and the automata of filters, and prints the texts that each filter matches."""

import json
import sys

from scripts.devices import WANTED
from scripts.prepare_osds import matches

given = json.load(sys.stdin)
matched = []
for automaton in given["automata"]:
    WANTED["automaton"] = automaton
    matched.append([text for text in given["texts"] if matches(text)])
print(json.dumps(matched))
