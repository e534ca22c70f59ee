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
        try:
            file.write_bytes(self.rfile.read(int(self.headers["Content-Length"])))
            sync(file)
            sync(FOLDER)
        except OSError as error:
            self.answer(500, str(error))
        else:
            self.answer(200, "")

    def do_GET(self) -> None:
        self.answer(200, json.dumps({file.name: file.read_text() for file in FOLDER.iterdir()}))

    def answer(self, status: int, text: str) -> None:
        body = text.encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("", 8000), Files).serve_forever()
