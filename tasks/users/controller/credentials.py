"""Checks what a user has typed into the hub. The messages are shown to that user."""

import ctypes
import re
from base64 import b64decode

from cluster_os.system import Failure, succeeds

from .guessable import weakness
from .store import HASH, SSH_KEY

MIN_PASSWORD = 8
MAX_PASSWORD_BYTES = 256
SSH2_BLOCK = re.compile(r"-+ ?BEGIN SSH2 PUBLIC KEY ?-+\n(.*)\n-+ ?END SSH2 PUBLIC KEY ?-+", re.S)


def hash_of(password: str, name: str) -> str:
    """By the system's preferred method. Not for two threads at once."""
    if len(password) < MIN_PASSWORD or len(password.encode(errors="replace")) > MAX_PASSWORD_BYTES:
        raise Failure(
            f"A password has at least {MIN_PASSWORD} characters, and at most {MAX_PASSWORD_BYTES} bytes."
        )
    if not password.isprintable():
        raise Failure("The password has an invisible character, such as a tab.")
    if password.lower() == name:
        raise Failure("The password cannot be your login name.")
    if form := weakness(password, name):
        raise Failure(
            f"That password is easy to guess: it is little more than {form}. "
            "Use several words, with spaces between them."
        )
    library = ctypes.CDLL("libcrypt.so.1")
    library.crypt.restype = library.crypt_gensalt.restype = ctypes.c_char_p
    salt = library.crypt_gensalt(None, ctypes.c_ulong(0), None, 0)
    hashed: str = (library.crypt(password.encode(), salt) or b"").decode()
    if not HASH.fullmatch(hashed):
        raise Failure("The system cannot hash the password.")
    return hashed


def openssh_form(text: str) -> str:
    """Turns the block that PuTTYgen saves (RFC 4716) into a line. Other text stays as it is."""
    found = SSH2_BLOCK.fullmatch("\n".join(line.strip() for line in text.strip().splitlines()))
    if found is None:
        return text
    body = "".join(line for line in found[1].replace("\\\n", "").split("\n") if ":" not in line)
    try:
        blob = b64decode(body, validate=True)
        return f"{blob[4 : 4 + int.from_bytes(blob[:4], 'big')].decode('ascii')} {body}"
    except ValueError:
        return text


def ssh_key_of(text: str) -> str | None:
    """Without its comment; None for an empty field."""
    if not text.strip():
        return None
    if "PRIVATE KEY" in text or "PuTTY-User-Key" in text:
        raise Failure(
            "That is a private key. Keep it secret, and paste the file that ends in .pub."
        )
    text = openssh_form(text)
    key = " ".join(text.split()[:2])
    if SSH_KEY.fullmatch(key) and "\n" not in text.strip():
        if succeeds("ssh-keygen", "-lf", "-", stdin=key):
            return key
    raise Failure("The SSH key must be one line, as in the file id_ed25519.pub.")
