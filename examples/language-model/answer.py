"""Answers one line of prompts.txt, with the model on this node's own disk. See answer.sbatch."""

import socket
import sys
from pathlib import Path

from transformers import pipeline

prompt = Path("prompts.txt").read_text().splitlines()[int(sys.argv[1]) - 1]
chat = pipeline("text-generation", model="/opt/cluster-os/data/smollm", dtype="float32")
[result] = chat([{"role": "user", "content": prompt}], max_new_tokens=30, do_sample=False)
print(f"{socket.gethostname()}: {prompt} {result['generated_text'][-1]['content']}")
