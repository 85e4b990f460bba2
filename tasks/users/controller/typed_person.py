"""Checks the name, address and student number of a seat, by the configuration's own rules."""

import re
import unicodedata

from cluster_os.system import Failure

Person = dict[str, str]
MAX_NAME = 200
# As in agent/src/cluster/config/users.ts.
EMAIL = re.compile(r"[\w.%+'’=-]{1,64}@(?=.{3,190}$)[\w-]+(?:\.[\w-]+)+")
NUMBER = re.compile(r"\w[\w./@-]{0,63}", re.ASCII)
# Persian and Indic names need these invisible characters.
JOINERS = re.compile("[\u200c\u200d]")


def person_in(fields: dict[str, str]) -> Person:
    name, email, number = (
        " ".join(unicodedata.normalize("NFC", fields.get(key, "")).split())
        for key in ("name", "email", "number")
    )
    if not (visible := JOINERS.sub("", name).strip()) or len(name) > MAX_NAME:
        raise Failure(f"The name is required, and has at most {MAX_NAME} characters")
    if ":" in name or not visible.isprintable():
        raise Failure("A name cannot have a colon or an invisible character")
    if not EMAIL.fullmatch(email):
        raise Failure("The e-mail address must have the form lise@example.edu")
    if number and not NUMBER.fullmatch(number):
        raise Failure("A student number has up to 64 letters and digits, and no spaces")
    return {"name": name, "email": email.lower(), "number": number}


def marks_of(person: Person) -> set[tuple[str, str]]:
    """What no two students of a course share. A spreadsheet may have dropped leading zeros."""
    number = re.sub(r"^0+(?=.)", "", person["number"].lower())
    return {e for e in [("address", person["email"].lower()), ("student number", number)] if e[1]}
