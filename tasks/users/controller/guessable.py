"""Recognises the commonest passwords by their form, in any language and without a word list."""

import re

# More letters than this are taken for several words.
MAX_WORD = 11
MAX_NUMBER = 15
# The alphabet, and the rows and columns of English, German and French keyboards.
SEQUENCES = (
    "abcdefghijklmnopqrstuvwxyz 01234567890 qwertyuiop qwertzuiop azertyuiop asdfghjkl zxcvbnm "
    "yxcvbnm 1qaz2wsx3edc4rfv5tgb qazwsxedcrfvtgb 1q2w3e4r5t6y7u8i9o0p q1w2e3r4t5y6 a1b2c3d4e5"
)
MIN_RUN = 3
LOOK_ALIKES = str.maketrans("@4$5031", "aassoei")


def is_sequence(text: str) -> bool:
    """Whether it consists of runs of SEQUENCES, forwards or backwards."""
    both, ends = f"{SEQUENCES} {SEQUENCES[::-1]}", {0}
    for end in range(MIN_RUN, len(text) + 1):
        if any(end - start >= MIN_RUN and text[start:end] in both for start in ends):
            ends.add(end)
    return len(text) in ends


def weakness(password: str, name: str) -> str:
    """What the password is, or nothing if it has none of these forms."""
    text = password.lower()
    # Without the digits and punctuation at its ends.
    core = re.sub(r"^[\W\d_]+|[\W\d_]+$", "", text)
    if not core and len(text) <= MAX_NUMBER:
        return "a number or a date"
    if re.fullmatch(r"(.+)\1+", text) or is_sequence(text):
        return "a repetition or a row of keys"
    if re.sub(r"[\W_]", "", core) == re.sub(r"[\W_]", "", name):
        return "your login name"
    is_word = core.isalpha() and len(core) <= MAX_WORD
    if is_word or core.translate(LOOK_ALIKES) == "password":
        return "one word"
    return ""
