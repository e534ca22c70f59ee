"""
Replaces the passphrase of an OSD on encrypted volume claims, while the OSD runs on this node.

Environment: WANTED (JSON, see claims/rotation.ts). Wherever it stops, the stored passphrase opens every volume: the new one is added to
all of them before it is stored, and the old one is removed last. It uses the key slots 0 and 1, as Rook does; the others are the user's.
"""

import base64
import os
import ssl
from typing import Optional, Union

from .claim_devices import view_names
from .devices import WANTED, Device, coded, log, read
from .luks import below, derivation_of, lock_node, mappings, new_passphrase, opens, run_tool
from .new_osd import GivesUp, Json, answering
from .passphrases import Vault, entry_name, is_secret_first, request

ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"
SLOTS = ("0", "1")


class Secret:
    """The claim's Secret, through the API server: a mounted one may be outdated."""

    def __init__(self) -> None:
        host, port = os.environ["KUBERNETES_SERVICE_HOST"], os.environ["KUBERNETES_SERVICE_PORT"]
        server = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
        self.url = f"https://{server}/api/v1/namespaces/{read(ACCOUNT + '/namespace')}/secrets/{entry_name()}"
        self.version = ""

    def ask(self, method: str, body: Json = None) -> Json:
        headers = {"Authorization": f"Bearer {read(ACCOUNT + '/token')}", "Content-Type": "application/merge-patch+json"}
        status, answer = request(method, self.url, headers, body, ssl.create_default_context(cafile=ACCOUNT + "/ca.crt"))
        if status != 200 and (status, method) != (404, "GET"):
            raise GivesUp(coded("secretRefused", secret=entry_name(), words=f"HTTP {status} {answer.get('reason', '')}"))
        return answer if status == 200 else None

    def read(self) -> Optional[str]:
        secret = self.ask("GET")
        self.version = secret["metadata"]["resourceVersion"] if secret else ""
        return base64.b64decode(secret["data"]["dmcrypt-key"]).decode() if secret else None

    def write(self, passphrase: str) -> None:
        """The API server refuses if the Secret has changed since `read`."""
        data = {"dmcrypt-key": base64.b64encode(passphrase.encode()).decode()}
        self.ask("PATCH", {"metadata": {"resourceVersion": self.version}, "data": data})


def has_slot(device: Device, slot: str) -> bool:
    lines = run_tool("cryptsetup", "luksDump", device.path).splitlines()
    return f"  {slot}: luks2" in lines or f"Key Slot {slot}: ENABLED" in lines


def keep_only(device: Device, passphrase: str) -> str:
    """Frees the slot that does not have this passphrase, and returns it."""
    kept = next((slot for slot in SLOTS if opens(device, passphrase, "--key-slot", slot)), None)
    if kept is None:
        raise GivesUp(coded("passphraseWrong", osd=WANTED["osd"], place=WANTED["passphraseIn"]))
    free = SLOTS[1 - SLOTS.index(kept)]
    if has_slot(device, free):
        run_tool("cryptsetup", "luksKillSlot", "--key-file", "-", device.path, free, given=passphrase)
    return free


def add(device: Device, slot: str, old: str, new: str) -> None:
    handle = os.memfd_create("passphrase")
    try:
        os.write(handle, new.encode())
        options = ["--key-file", "-", "--key-slot", slot, *derivation_of(new)]
        run_tool("cryptsetup", "luksAddKey", *options, device.path, f"/proc/{os.getpid()}/fd/{handle}", given=old)
    finally:
        os.close(handle)


def volumes() -> list[Device]:
    """All of the OSD's volumes, because one that is left out could not be opened afterwards."""
    views = [mappings().get(name) for name in view_names().values()]
    found = [device for device in (view and below(view) for view in views) if device]
    if len(found) < len(views):
        raise GivesUp(coded("notOpened", osd=WANTED["osd"]))
    return found


def rotate(store: Union[Secret, Vault], devices: list[Device]) -> None:
    old, new = store.read(), new_passphrase()
    if old is None:
        raise GivesUp(coded("passphraseLost", osd=WANTED["osd"], place=WANTED["passphraseIn"]))
    for device in devices:
        add(device, keep_only(device, old), old, new)
    store.write(new)
    if store.read() != new:
        raise GivesUp(coded("passphraseWrong", osd=WANTED["osd"], place=WANTED["passphraseIn"]))
    for device in devices:
        keep_only(device, new)
    log("the volumes of", WANTED["claims"]["data"], "have a new passphrase")


def main() -> None:
    lock_node(WANTED["claims"]["data"])
    secret, devices = Secret(), volumes()
    rotate(secret if is_secret_first(secret.read(), devices[0]) else Vault(), devices)


if __name__ == "__main__":
    answering(main)
