"""The grade book: its transactions, its history, deadlines, and each student's result."""
