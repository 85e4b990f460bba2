from cluster_os.page_requests import serve

from . import output, runs

serve(runs.ACTIONS | {"output": output.read})
