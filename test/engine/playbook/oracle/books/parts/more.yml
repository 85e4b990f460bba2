play_var: included
from_more: more
