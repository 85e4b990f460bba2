"""Checks what a user has typed into the hub. The messages are shown to that user."""

import ctypes

from cluster_os.system import Failure, succeeds
from guessable import weakness
from store import HASH, SSH_KEY

MIN_PASSWORD = 8
MAX_PASSWORD_BYTES = 256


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


def ssh_key_of(text: str) -> str | None:
    """Without its comment; None for an empty field."""
    if not text.strip():
        return None
    if "PRIVATE KEY" in text or "PuTTY-User-Key" in text:
        raise Failure(
            "That is a private key. Keep it secret, and paste the file that ends in .pub."
        )
    key = " ".join(text.split()[:2])
    if SSH_KEY.fullmatch(key) and "\n" not in text.strip():
        if succeeds("ssh-keygen", "-lf", "-", stdin=key):
            return key
    raise Failure("The SSH key must be one line, as in the file id_ed25519.pub.")
