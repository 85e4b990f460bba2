"""The grade book's students, from the course's accounts and its class list."""

from contextlib import suppress
from typing import Any

from cluster_os import submissions
from cluster_os.hand_in import students_of
from cluster_os.system import Failure


def add_students(book: Any) -> None:
    """The class list's names and numbers win, as marks are matched by them and it may be corrected."""
    listed: dict[str, dict[str, str]] = {}
    # Collecting must also work in a notebook from before this node had the service.
    with suppress(Failure):
        listed = submissions.class_list(book.course_id)
    known = {each.id: each for each in book.students}
    for each in students_of(book.course_id):
        student = known.get(each.pw_name) or book.add_student(
            each.pw_name, last_name=each.pw_gecos or None
        )
        own = listed.get(each.pw_name, {})
        student.email = student.email or own.get("email") or None
        student.lms_user_id = own.get("student_number") or student.lms_user_id
        # Only a teacher enters a first name.
        if each.pw_gecos and not student.first_name:
            student.last_name = each.pw_gecos
    book.db.commit()
