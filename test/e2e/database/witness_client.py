"""The client of a database, a file server and a bucket. Each record has a number, from which its content follows.

write            keeps writing to all three, and prints a JSON line for each write that is acknowledged
intact WITNESS   prints the numbers of the records that have their right content
"""
import hashlib
import json
import os
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Protocol

import boto3
import botocore.config
import botocore.exceptions
import psycopg2
import urllib3

FAILURES = (OSError, psycopg2.Error, urllib3.exceptions.HTTPError, botocore.exceptions.BotoCoreError, botocore.exceptions.ClientError)


class Store(Protocol):
    """A connection to an application. It hides no failure by a retry."""

    def put(self, number: int, content: str) -> None: ...

    def records(self) -> dict[int, str]: ...


class Database:
    def __init__(self) -> None:
        # a commit may take any time, but a server without power is given up after 10 s
        connection = psycopg2.connect(
            host="postgres", user="postgres", connect_timeout=3, keepalives_idle=3, keepalives_interval=1, tcp_user_timeout=10_000
        )
        connection.autocommit = True
        self.cursor = connection.cursor()
        self.cursor.execute("CREATE TABLE IF NOT EXISTS records (number bigint PRIMARY KEY, content text)")

    def put(self, number: int, content: str) -> None:
        self.cursor.execute("INSERT INTO records VALUES (%s, %s)", (number, content))

    def records(self) -> dict[int, str]:
        self.cursor.execute("SELECT number, content FROM records")
        return dict(self.cursor.fetchall())


class Files:
    def __init__(self) -> None:
        self.server = urllib3.HTTPConnectionPool("files", 8000, retries=False, timeout=urllib3.Timeout(connect=3, read=90))

    def put(self, number: int, content: str) -> None:
        answer = self.server.request("PUT", f"/{number}", body=content)
        if answer.status != 200:
            raise OSError(answer.data.decode())

    def records(self) -> dict[int, str]:
        return {int(name): content for name, content in json.loads(self.server.request("GET", "/").data).items()}


class Bucket:
    def __init__(self) -> None:
        config = botocore.config.Config(connect_timeout=3, retries={"total_max_attempts": 1})
        address = f"http://{os.environ['BUCKET_HOST']}:{os.environ['BUCKET_PORT']}"
        self.bucket = boto3.resource("s3", endpoint_url=address, config=config).Bucket(os.environ["BUCKET_NAME"])

    def put(self, number: int, content: str) -> None:
        self.bucket.put_object(Key=str(number), Body=content)

    def records(self) -> dict[int, str]:
        with ThreadPoolExecutor(8) as pool:
            return dict(pool.map(lambda each: (int(each.key), each.get()["Body"].read().decode()), self.bucket.objects.all()))


STORES: dict[str, Callable[[], Store]] = {"database": Database, "files": Files, "bucket": Bucket}
REST_SECONDS = {"database": 0.25, "files": 2, "bucket": 2}


def content_of(number: int) -> str:
    return hashlib.shake_128(str(number).encode()).hexdigest(512)


def now() -> int:
    return time.time_ns() // 1_000_000


def keep_writing(witness: str) -> None:
    store = None
    began = now()
    errors: list[str] = []
    while True:
        number = now()
        try:
            store = store or STORES[witness]()
            store.put(number, content_of(number))
        except FAILURES as error:
            errors.append(str(error)[:100])
            store = None
            time.sleep(1)
            continue
        write = {"witness": witness, "number": number, "began": began, "ended": now(), "failures": len(errors), "errors": errors[:3]}
        os.write(1, f"{json.dumps(write)}\n".encode())
        time.sleep(REST_SECONDS[witness])
        began = now()
        errors = []


if sys.argv[1] == "write":
    threads = [threading.Thread(target=keep_writing, args=(name,)) for name in STORES]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
else:
    records = STORES[sys.argv[2]]().records()
    print(json.dumps([number for number, content in records.items() if content == content_of(number)]))
