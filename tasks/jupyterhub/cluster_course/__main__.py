from cluster_os.page_requests import serve

from . import overview, publishing, saved_work, student_copy

serve(overview.ACTIONS | publishing.ACTIONS | saved_work.ACTIONS | student_copy.ACTIONS)
