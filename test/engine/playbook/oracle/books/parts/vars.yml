over: vars_files
from_file: file
