"""Gives a repository a key that opens at once. restic's own takes half a second for each command.

The format is that of restic's design document, "Keys, Encryption and MAC".
"""

import hashlib
import json
import os
import subprocess
from base64 import b64encode
from pathlib import Path

COST = {"N": 16, "r": 1, "p": 1}


def aes(cipher: str, key: bytes, data: bytes, *options: str) -> bytes:
    command = ["openssl", "enc", f"-aes-{cipher}", "-nopad", "-K", key.hex(), *options]
    return subprocess.run(command, input=data, capture_output=True, check=True).stdout


def poly1305(key: bytes, data: bytes) -> bytes:
    command = ["openssl", "mac", "-binary", "-macopt", f"hexkey:{key.hex()}", "poly1305"]
    return subprocess.run(command, input=data, capture_output=True, check=True).stdout


def replace_key(repository: Path, master_key: str, password: str) -> None:
    """`master_key` is the output of `restic cat masterkey`."""
    salt, nonce = os.urandom(64), os.urandom(16)
    key = hashlib.scrypt(password.encode(), salt=salt, n=COST["N"], r=COST["r"], p=COST["p"])
    sealed = aes("256-ctr", key[:32], master_key.encode(), "-iv", nonce.hex())
    data = nonce + sealed + poly1305(key[48:] + aes("128-ecb", key[32:48], nonce), sealed)
    fields = {"kdf": "scrypt", "salt": b64encode(salt).decode(), "data": b64encode(data).decode()}
    text = json.dumps(fields | COST).encode()
    for old in (repository / "keys").iterdir():
        old.unlink()
    (repository / "keys" / hashlib.sha256(text).hexdigest()).write_bytes(text)
