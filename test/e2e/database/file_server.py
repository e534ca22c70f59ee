"""An application that keeps files on CephFS.

PUT /NAME answers once the file and its folder are synced. GET / gives the contents of all files by their names, as JSON.
"""
import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

FOLDER = Path("/data")


def sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


class Files(BaseHTTPRequestHandler):
    def do_PUT(self) -> None:
        file = FOLDER / Path(self.path).name
        file.write_bytes(self.rfile.read(int(self.headers["Content-Length"])))
        sync(file)
        sync(FOLDER)
        self.answer(b"")

    def do_GET(self) -> None:
        self.answer(json.dumps({file.name: file.read_text() for file in FOLDER.iterdir()}).encode())

    def answer(self, body: bytes) -> None:
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("", 8000), Files).serve_forever()
