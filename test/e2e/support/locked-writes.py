"""Locks the file that its argument names, and appends numbered lines until /run/stop-writing exists. Ends at the first error.

It keeps the number of its synced lines in /run/locked-writes.
At the end it prints that number and the longest time between two lines as JSON.
"""
import fcntl
import json
import os
import sys
import time
from pathlib import Path

writes = 0
pause = 0.0
with Path(sys.argv[1]).open("wb", buffering=0) as file:
    fcntl.lockf(file, fcntl.LOCK_EX)
    last = time.monotonic()
    while not Path("/run/stop-writing").exists():
        file.write(f"{writes}\n".encode())
        os.fsync(file.fileno())
        now = time.monotonic()
        pause = max(pause, now - last)
        last = now
        writes += 1
        Path("/run/locked-writes.new").write_text(str(writes))
        Path("/run/locked-writes.new").replace("/run/locked-writes")
        time.sleep(0.2)
print(json.dumps({"writes": writes, "pause": pause}))
